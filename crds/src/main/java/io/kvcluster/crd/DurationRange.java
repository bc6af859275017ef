package io.kvcluster.crd;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a string as a duration, in the syntax of {@code io.kvcluster.ring.DurationText}, with inclusive limits. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@interface DurationRange {
    String min();

    String max();
}

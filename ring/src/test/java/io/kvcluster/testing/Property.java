package io.kvcluster.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that runs once per seed and is reported as one test. Its only parameter is the {@code long} seed of the try,
 * or the {@link Inputs} generated from that seed. All tries share one test instance, so a try must reset the fields
 * that it changes. A failed JUnit assumption discards the try.
 *
 * <p>Every run uses the same seeds, unless a system property changes them:
 *
 * <ul>
 *   <li>{@code property.seed=N} selects another sequence of seeds. The default is 0.
 *   <li>{@code property.maxTries=N} limits the tries of each property.
 *   <li>{@code property.replay=SEED} runs only the try with this seed.
 * </ul>
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@ExtendWith(PropertyRunner.class)
public @interface Property {
    int tries() default 1000;
}

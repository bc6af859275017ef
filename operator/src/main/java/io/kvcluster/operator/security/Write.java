package io.kvcluster.operator.security;

import java.util.List;

/** New content for one object, and the events to report once it is stored. */
record Write<T>(Part<T> part, T content, List<SecurityEvent> events) {
    @Override
    public String toString() {
        return part.name().apply("NAME") + " " + events;
    }
}

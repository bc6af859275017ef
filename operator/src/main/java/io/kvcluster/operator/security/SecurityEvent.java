package io.kvcluster.operator.security;

/** A change to report as a Kubernetes event and a log line. */
public record SecurityEvent(boolean warning, String reason, String message) {
    static SecurityEvent normal(String reason, String message) {
        return new SecurityEvent(false, reason, message);
    }
}

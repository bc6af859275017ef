package io.kvcluster.local.kubelet;

/** A container cannot start. Carries the reason and message for {@code status.containerStatuses[].state.waiting}. */
final class ContainerStartException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;

    ContainerStartException(String reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    String reason() {
        return reason;
    }
}

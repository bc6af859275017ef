package io.kvcluster.kubeapi.webhook;

/** A webhook gave no valid answer; its failure policy decides about the write. */
final class CallFailedException extends Exception {
    private static final long serialVersionUID = 1L;

    CallFailedException(String why) {
        super(why);
    }
}

package io.kvcluster.kubeapi.webhook;

/** A webhook call produced no valid response. The webhook's failure policy decides whether the write proceeds. */
final class CallFailedException extends Exception {
    private static final long serialVersionUID = 1L;

    CallFailedException(String why) {
        super(why);
    }
}

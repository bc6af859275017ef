package io.kvcluster.operator.status;

/** The reason and the message of a condition that is not in its healthy state. */
record Problem(String reason, String message) {
    static Problem of(String reason, String cause, String remedy) {
        return new Problem(reason, cause + ". Remedy: " + remedy);
    }
}

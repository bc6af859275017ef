package io.kvcluster.comparison.watch;

/** The throughput cases. Each has its own cluster, because a node keeps its journal for an hour after a watch. */
enum Case {
    EARLIER("earlier build", 0),
    NONE("no watch", 0.97),
    IDLE("1,000 idle watches", 0.9),
    ALL("one watch on all keys", 0.7);

    final String title;

    /** The minimum throughput, relative to the earlier build. */
    final double target;

    Case(String title, double target) {
        this.title = title;
        this.target = target;
    }
}

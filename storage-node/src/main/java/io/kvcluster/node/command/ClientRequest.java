package io.kvcluster.node.command;

import java.util.function.Consumer;

/**
 * A client's request for data, with the receiver of its result. A new kind does not compile until {@code KeyAccess}
 * names its permission and {@link KeyService#of} routes it.
 */
public sealed interface ClientRequest {
    /** Ends the request without running it. */
    void refuse(Outcome.NotApplied error);

    record Execute(Command command, Consumer<Outcome> done) implements ClientRequest {
        @Override
        public void refuse(Outcome.NotApplied error) {
            done.accept(command.refusedEarly(error));
        }
    }

    record ListPartition(KeyLister.Query query, Consumer<KeyLister.Result> done) implements ClientRequest {
        @Override
        public void refuse(Outcome.NotApplied error) {
            done.accept(new KeyLister.Result.Refused(error));
        }
    }

    record Find(KeyFinder.Query query, Consumer<KeyFinder.Result> done) implements ClientRequest {
        @Override
        public void refuse(Outcome.NotApplied error) {
            done.accept(new KeyFinder.Result.Refused(error));
        }
    }

    /** @param started is called before {@link KeyService#submit} returns, unless the watch is refused */
    record Watch(KeyWatcher.Query query, KeyWatcher.Sink sink, Consumer<KeyWatcher.Subscription> started)
            implements ClientRequest {
        @Override
        public void refuse(Outcome.NotApplied error) {
            sink.fail(error);
        }
    }
}

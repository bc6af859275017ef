package io.kvcluster.node.command;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Serves every kind of {@link ClientRequest} through one method, so that a gate in front of it cannot omit a kind. */
@FunctionalInterface
@SuppressWarnings("FunctionalInterfaceMethodChanged") // Calls through a superinterface are meant to reach submit.
public interface KeyService extends CommandHandler, KeyLister, KeyFinder, KeyWatcher {
    /** Starts or refuses a request. Thread-safe and non-blocking. */
    void submit(ClientRequest request);

    /** Routes each request to the component that serves its kind. */
    static KeyService of(CommandHandler handler, KeyLister lister, KeyFinder finder, KeyWatcher watcher) {
        return request -> {
            switch (request) {
                case ClientRequest.Execute execute -> handler.handle(execute.command(), execute.done());
                case ClientRequest.ListPartition list -> lister.list(list.query(), list.done());
                case ClientRequest.Find find -> finder.find(find.query(), find.done());
                case ClientRequest.Watch watch -> watch.started().accept(watcher.watch(watch.query(), watch.sink()));
            }
        };
    }

    @Override
    default void handle(Command command, Consumer<Outcome> done) {
        submit(new ClientRequest.Execute(command, done));
    }

    @Override
    default void list(KeyLister.Query query, Consumer<KeyLister.Result> done) {
        submit(new ClientRequest.ListPartition(query, done));
    }

    @Override
    default void find(KeyFinder.Query query, Consumer<KeyFinder.Result> done) {
        submit(new ClientRequest.Find(query, done));
    }

    @Override
    default Subscription watch(KeyWatcher.Query query, Sink sink) {
        AtomicReference<Subscription> subscription = new AtomicReference<>(Subscription.ENDED);
        submit(new ClientRequest.Watch(query, sink, subscription::set));
        return subscription.get();
    }
}

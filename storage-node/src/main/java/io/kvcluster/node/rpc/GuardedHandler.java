package io.kvcluster.node.rpc;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.CommandHandler;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs an exception thrown by the handler, which is always a bug, and reports an unknown outcome to the client. */
record GuardedHandler(CommandHandler handler) implements CommandHandler {
    private static final Logger log = LoggerFactory.getLogger(GuardedHandler.class);

    @Override
    public void handle(Command command, Consumer<Outcome> done) {
        try {
            handler.handle(command, done);
        } catch (RuntimeException bug) {
            log.error("event=command_failed request_id={}", command.request().requestId(), bug);
            done.accept(new Outcome.Unknown(Reason.INTERNAL, "internal error; see the node's log for details"));
        }
    }
}

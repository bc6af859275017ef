package io.kvcluster.node.rpc;

import io.kvcluster.node.command.ClientRequest;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs an exception from starting a command, which is always a bug, and reports an unknown outcome to the client. */
record GuardedHandler(KeyService next) implements KeyService {
    private static final Logger log = LoggerFactory.getLogger(GuardedHandler.class);

    @Override
    public void submit(ClientRequest request) {
        try {
            next.submit(request);
        } catch (RuntimeException bug) {
            if (!(request instanceof ClientRequest.Execute(var command, var done))) {
                throw bug;
            }
            log.error("event=command_failed request_id={}", command.request().requestId(), bug);
            done.accept(Outcome.Unknown.of(
                    Reason.INTERNAL, "internal error; see the node's log for details", !command.isRead()));
        }
    }
}

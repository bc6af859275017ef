package io.kvcluster.node.command;

import java.util.function.Consumer;

/** Executes validated commands. */
public interface CommandHandler {
    /**
     * Starts a command. Thread-safe and non-blocking. {@code done} is called exactly once, on any thread and possibly
     * before this method returns, so it must not block. It is called no later than shortly after the deadline.
     */
    void handle(Command command, Consumer<Outcome> done);
}

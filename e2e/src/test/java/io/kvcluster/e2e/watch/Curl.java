package io.kvcluster.e2e.watch;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A running {@code curl -N}. */
record Curl(Program program) implements SseConsumer, AutoCloseable {
    static Curl start(Path folder, URI uri, String... options) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(Program.binary("curl"), "-N", "-sS", "--noproxy", "*", uri.toString()));
        command.addAll(List.of(options));
        return new Curl(new Program(folder, command));
    }

    @Override
    public List<SseEvent> events() {
        return SseEvent.parse(program.output());
    }

    @Override
    public void close() {
        program.close();
    }
}

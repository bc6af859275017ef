package io.kvcluster.local.cli;

import io.kvcluster.local.LocalException;
import io.kvcluster.local.proxy.Forwarder;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;

/** The localhost port that leads to the operator's console. The state directory records its URL for other commands. */
final class ConsolePort {
    private static final String FILE = "console-url";

    private ConsolePort() {}

    /**
     * Opens the port until the process exits. If it is in use, as by another local cluster, a free port replaces it.
     *
     * @param operator the address on which the operator listens
     */
    static void open(StateDirectory folder, int port, InetSocketAddress operator, PrintWriter out) {
        try {
            int opened;
            try {
                opened = Forwarder.start(port, () -> List.of(operator)).port();
            } catch (BindException _) {
                opened = operator.getPort();
                out.println("The web console uses port " + opened + ", because port " + port
                        + " on localhost is not available. Choose another with --console-port PORT.");
            }
            Files.writeString(folder.path().resolve(FILE), "http://localhost:" + opened + "/console");
        } catch (IOException e) {
            throw new LocalException("cannot open port " + port + " for the web console: " + e.getMessage(), e);
        }
    }

    static void print(StateDirectory folder, PrintWriter out) throws IOException {
        out.println("Web console: " + Files.readString(folder.path().resolve(FILE)));
    }
}

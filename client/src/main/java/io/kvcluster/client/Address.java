package io.kvcluster.client;

import io.kvcluster.security.Credentials;
import io.kvcluster.security.MountedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The network address of a server.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address without brackets
 * @param port 1 to 65535
 */
public record Address(String host, int port) {
    public Address {
        if (host.isBlank() || host.chars().anyMatch(c -> c <= ' ' || c == '/' || c == '[' || c == ']')) {
            throw new IllegalArgumentException("address: host '" + host + "' is not a host name or an IP address");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("address: port is " + port + ", but must be 1..65535");
        }
    }

    /**
     * Parses {@code host:port}, {@code [ipv6]:port}, or a host without a port.
     *
     * @param defaultPort the port to use if the text has none
     * @throws IllegalArgumentException if the host or the port is invalid
     */
    public static Address parse(String text, int defaultPort) {
        if (text.contains("://")) {
            throw new IllegalArgumentException("address '" + text
                    + "' is a URL; omit the scheme, and give host:port with the gRPC port, which is 50051 by default");
        }
        int colon = text.lastIndexOf(':');
        boolean bracketed = text.startsWith("[") && text.contains("]");
        boolean bareIpv6 = !bracketed && colon >= 0 && text.indexOf(':') != colon;
        if (colon < 0 || bareIpv6 || (bracketed && text.endsWith("]"))) {
            return new Address(unbracketed(text), defaultPort);
        }
        String port = text.substring(colon + 1);
        if (!port.matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException(
                    "address '" + text + "': port '" + port + "' is not a number in 1..65535; expected host:port");
        }
        return new Address(unbracketed(text.substring(0, colon)), Integer.parseInt(port));
    }

    /**
     * Reads the files {@code host} and {@code port} of a credentials directory. Returns empty unless both exist.
     *
     * @throws IllegalArgumentException if the directory is unreadable, or the address is invalid
     */
    public static Optional<Address> inCredentials(Path directory) {
        try {
            Map<String, String> files = MountedFiles.read(directory, List.of(Credentials.HOST, Credentials.PORT));
            String host = files.get(Credentials.HOST);
            String port = files.get(Credentials.PORT);
            if (host == null || port == null) {
                return Optional.empty();
            }
            if (!port.strip().matches("[0-9]{1,5}")) {
                throw new IllegalArgumentException("port is '" + port.strip() + "', but must be 1..65535");
            }
            return Optional.of(new Address(unbracketed(host.strip()), Integer.parseInt(port.strip())));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot use the credentials in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static String unbracketed(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}

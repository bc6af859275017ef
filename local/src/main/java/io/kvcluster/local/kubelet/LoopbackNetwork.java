package io.kvcluster.local.kubelet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Allocates pod addresses from a /24 in 127.0.0.0/8 that no other local cluster on this machine uses. A listening
 * socket on the network's first address reserves the network. Each pod name keeps its address across restarts, and
 * addresses are never reused. Not thread-safe.
 */
final class LoopbackNetwork implements AutoCloseable {
    static final int RESERVATION_PORT = 50050;
    private static final int ATTEMPTS = 64;
    private static final int FIRST_HOST = 2;
    private static final int LAST_HOST = 254;

    private final Path file;
    private final ServerSocket reservation;
    private final ObjectNode state;

    private LoopbackNetwork(Path file, ServerSocket reservation, ObjectNode state) {
        this.file = file;
        this.reservation = reservation;
        this.state = state;
    }

    /** @throws IOException if no network is free, or the file cannot be read or written */
    static LoopbackNetwork open(Path file, RandomGenerator random) throws IOException {
        ObjectNode state = Json.object();
        if (Files.exists(file) && Json.parse(Files.readAllBytes(file)) instanceof ObjectNode known) {
            state = known;
        }
        for (int i = 0; i < ATTEMPTS; i++) {
            String network = Json.text(state, "network");
            if (!network.isEmpty()) {
                try {
                    ServerSocket reservation =
                            new ServerSocket(RESERVATION_PORT, 1, InetAddress.getByName(network + ".1"));
                    LoopbackNetwork loopback = new LoopbackNetwork(file, reservation, state);
                    loopback.save();
                    return loopback;
                } catch (java.net.BindException e) {
                    state = Json.object(); // Another cluster uses this network, so all pods get new addresses.
                }
            }
            state.put("network", "127." + (64 + random.nextInt(63)) + "." + random.nextInt(255));
        }
        throw new IOException("no free loopback network found in " + ATTEMPTS + " attempts");
    }

    /** Returns the pod's address, allocating one on first use. */
    String address(String namespace, String pod) {
        ObjectNode addresses = Json.child(state, "addresses");
        String key = namespace + "/" + pod;
        if (!addresses.has(key)) {
            addresses.put(key, Json.text(state, "network") + "." + freeHost(addresses));
            try {
                save();
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }
        return Json.text(addresses, key);
    }

    private static int freeHost(JsonNode addresses) {
        Set<Integer> taken = new HashSet<>();
        addresses.forEach(address -> taken.add(
                Integer.parseInt(address.asText().substring(address.asText().lastIndexOf('.') + 1))));
        for (int host = FIRST_HOST; host <= LAST_HOST; host++) {
            if (!taken.contains(host)) {
                return host;
            }
        }
        throw new IllegalStateException("all " + (LAST_HOST - FIRST_HOST + 1)
                + " pod addresses are allocated; to start over, delete the state directory of the local cluster"
                + " (this deletes its data)");
    }

    private void save() throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.write(fresh, Json.write(state));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void close() throws IOException {
        reservation.close();
    }
}

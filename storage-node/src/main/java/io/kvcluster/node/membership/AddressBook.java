package io.kvcluster.node.membership;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.primitives.Ints;
import io.kvcluster.node.peer.PeerTarget;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the members' addresses. The operator's address hints, which are fresher than DNS and not part of the ring,
 * take precedence over the ring's addresses. Hints and the protocol versions that come with them are persisted, so that
 * a majority can restart without the operator and DNS. Owned by one loop.
 */
public final class AddressBook {
    private static final Logger log = LoggerFactory.getLogger(AddressBook.class);
    public static final String FILE = "peers.json";
    /** Maximum number of address hints, equal to the maximum number of ring members. */
    static final int MAX_HINTS = 1_024;

    /**
     * Marks the keys of protocol versions in the file. An earlier release removes them as hints of departed stores, so
     * they cannot outlast a downgrade and mislead the next upgrade.
     */
    private static final String PROTOCOL_KEY = "protocol:";

    private static final int MAX_FILE_BYTES = 512 * 1024;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String ownStoreId;
    private final Loop loop;
    private final DurableFile file;
    private final Consumer<List<PeerTarget>> targets;
    private final Map<String, String> hints = new TreeMap<>();
    private final Map<String, Integer> protocols = new TreeMap<>();
    private volatile Map<String, Integer> publishedProtocols = Map.of();
    private @Nullable Ring ring;

    /** Set while the file is out of date. */
    private Loop.@Nullable Timer retry;

    private volatile String ownAddress = "";

    /** @param targets called on {@code loop} with the stores to keep links with, whenever they change */
    public AddressBook(String ownStoreId, Disk disk, Loop loop, Consumer<List<PeerTarget>> targets) {
        this.ownStoreId = ownStoreId;
        this.loop = loop;
        this.file = new DurableFile(disk, FILE, MAX_FILE_BYTES);
        this.targets = targets;
    }

    /**
     * Loads the persisted address hints. Call before the first ring is adopted. A damaged file is logged and ignored.
     */
    public void open() {
        try {
            if (file.exists()) {
                Map<String, String> stored = JSON.readValue(file.read(), new TypeReference<Map<String, String>>() {});
                loop.post(() -> {
                    stored.forEach(this::load);
                    publishedProtocols = Map.copyOf(protocols);
                    ownAddress = hints.getOrDefault(ownStoreId, "");
                });
            }
        } catch (IOException damaged) {
            log.warn("Ignoring unreadable address file {}: {}", FILE, damaged.getMessage());
        }
    }

    private void load(String key, String value) {
        if (key.startsWith(PROTOCOL_KEY)) {
            putProtocol(key.substring(PROTOCOL_KEY.length()), Objects.requireNonNullElse(Ints.tryParse(value), 0));
        } else {
            hints.put(key, value);
        }
    }

    /** Applies a newly adopted ring. Call on the loop. */
    public void onRingAdopted(Ring now) {
        ring = now;
        // Remove the hints of departed stores only here, because hints arrive before the ring that adds their stores.
        Predicate<String> departed = storeId -> now.member(storeId).isEmpty();
        boolean hadAddresses = hints.keySet().removeIf(departed);
        boolean hadProtocols = protocols.keySet().removeIf(departed);
        if (hadAddresses || hadProtocols) {
            publishedProtocols = Map.copyOf(protocols);
            persist();
        }
        publishTargets();
    }

    /**
     * Merges the hints of one push, keyed by store ID. Hints for other stores are kept. Thread-safe.
     *
     * @param versions the newest protocol versions that the stores have reported to the operator; 0 is ignored
     */
    public void update(Map<String, String> addresses, Map<String, Integer> versions) {
        Map<String, String> newHints = new TreeMap<>(addresses);
        Map<String, Integer> newProtocols = new TreeMap<>(versions);
        loop.post(() -> {
            Map<String, String> before = new TreeMap<>(hints);
            hints.putAll(newHints);
            while (hints.size() > MAX_HINTS) {
                hints.remove(hints.keySet().iterator().next());
            }
            newProtocols.forEach(this::putProtocol);
            boolean moved = !hints.equals(before);
            if (moved || !protocols.equals(publishedProtocols)) {
                ownAddress = hints.getOrDefault(ownStoreId, "");
                publishedProtocols = Map.copyOf(protocols);
                persist();
            }
            if (moved) {
                publishTargets();
            }
        });
    }

    private void putProtocol(String storeId, int protocol) {
        if (protocol > 0 && (protocols.size() < MAX_HINTS || protocols.containsKey(storeId))) {
            protocols.put(storeId, protocol);
        }
    }

    /** Returns the version from {@link #update}, or 0 if there is none. Thread-safe. */
    public int protocol(String storeId) {
        return publishedProtocols.getOrDefault(storeId, 0);
    }

    /** Returns the operator's latest address hint for this store, or an empty string if there is none. Thread-safe. */
    public String ownAddress() {
        return ownAddress;
    }

    private void persist() {
        if (retry != null) {
            retry.cancel();
        }
        Map<String, String> entries = new TreeMap<>(hints);
        protocols.forEach((storeId, protocol) -> entries.put(PROTOCOL_KEY + storeId, protocol.toString()));
        try {
            file.replace(JSON.writeValueAsString(entries));
            retry = null;
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException(bug);
        } catch (IOException failed) {
            if (retry == null) {
                log.warn("Failed to write address file {}, retrying: {}", FILE, failed.getMessage());
            }
            // The operator does not push unchanged hints again.
            retry = loop.schedule(RETRY_NANOS, this::persist);
        }
    }

    private void publishTargets() {
        Ring now = ring;
        if (now == null) {
            return;
        }
        targets.accept(now.members().stream()
                .filter(member -> !member.getStoreId().equals(ownStoreId))
                .map(this::target)
                .toList());
    }

    private PeerTarget target(Member member) {
        List<String> addresses = new ArrayList<>();
        String hint = hints.get(member.getStoreId());
        if (hint != null) {
            addresses.add(hint);
        }
        if (!addresses.contains(member.getAddress())) {
            addresses.add(member.getAddress());
        }
        return new PeerTarget(member.getStoreId(), member.getName(), addresses, member.getIncarnation());
    }
}

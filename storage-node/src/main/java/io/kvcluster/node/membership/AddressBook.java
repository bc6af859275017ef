package io.kvcluster.node.membership;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvcluster.node.peer.PeerTarget;
import io.kvcluster.node.seams.Disk;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the members' addresses. The operator's address hints, which are fresher than DNS and not part of the ring,
 * take precedence over the ring's addresses. Hints are persisted, so that
 * a majority can restart without the operator and DNS. Owned by one loop.
 */
public final class AddressBook {
    private static final Logger log = LoggerFactory.getLogger(AddressBook.class);
    public static final String FILE = "peers.json";
    /** Maximum number of address hints, equal to the maximum number of ring members. */
    static final int MAX_HINTS = 1_024;

    private static final int MAX_FILE_BYTES = 512 * 1024;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String ownStoreId;
    private final Loop loop;
    private final DurableFile file;
    private final Consumer<List<PeerTarget>> targets;
    private final Map<String, String> hints = new TreeMap<>();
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
                    hints.putAll(stored);
                    ownAddress = hints.getOrDefault(ownStoreId, "");
                });
            }
        } catch (IOException damaged) {
            log.warn("Ignoring unreadable address file {}: {}", FILE, damaged.getMessage());
        }
    }

    /** Applies a newly adopted ring. Call on the loop. */
    public void onRingAdopted(Ring now) {
        ring = now;
        // Remove the hints of departed stores only here, because hints arrive before the ring that adds their stores.
        if (hints.keySet().removeIf(storeId -> now.member(storeId).isEmpty())) {
            persist();
        }
        publishTargets();
    }

    /** Merges the hints of one push, keyed by store ID. Hints for other stores are kept. Thread-safe. */
    public void update(Map<String, String> addresses) {
        Map<String, String> newHints = new TreeMap<>(addresses);
        loop.post(() -> {
            Map<String, String> before = new TreeMap<>(hints);
            hints.putAll(newHints);
            while (hints.size() > MAX_HINTS) {
                hints.remove(hints.keySet().iterator().next());
            }
            if (!hints.equals(before)) {
                ownAddress = hints.getOrDefault(ownStoreId, "");
                persist();
                publishTargets();
            }
        });
    }

    /** Returns the operator's latest address hint for this store, or an empty string if there is none. Thread-safe. */
    public String ownAddress() {
        return ownAddress;
    }

    private void persist() {
        if (retry != null) {
            retry.cancel();
        }
        try {
            file.replace(JSON.writeValueAsString(hints));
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

package io.kvcluster.node.peer;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.seams.Loop;
import io.kvcluster.node.seams.memory.MemoryAccount;
import io.kvcluster.node.seams.memory.MemoryLease;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.node.seams.memory.Priority;
import io.kvcluster.proto.kv.TxnRequest;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.redis.RedisArguments;
import io.kvcluster.ring.Ring;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Routes peer requests to their handlers. All handlers must be registered before the first request arrives.
 *
 * <p>A partition request runs on the partition's loop. Requests from one frame for the same loop are posted as one
 * task. If a request has a newer ring epoch than this node, it waits for that ring until its deadline.
 */
public final class RequestTable implements PeerRequestHandler {
    /** Polling interval while a request waits for a newer ring. */
    private static final long RING_POLL_NANOS = 20_000_000;

    /** The heap that a request takes while it is served, besides its values. */
    private static final long REQUEST_BYTES = 768;

    /** Handles one request type. Must not block. */
    public interface Service {
        /** @throws MalformedMessageException if the request is malformed; the table then rejects it */
        void serve(PeerRequest request) throws MalformedMessageException;
    }

    /**
     * The dependencies of the table.
     *
     * @param partitions the number of partitions
     * @param overloaded runs, on any thread, when requests are rejected because a loop's mailbox is full
     */
    public record Setup(NodeContext node, int partitions, Runnable overloaded) {}

    private final Setup setup;
    private final MemoryAccount memory;
    private final Map<BodyCase, Service> partitionServices = new EnumMap<>(BodyCase.class);
    private final Map<BodyCase, Service> nodeServices = new EnumMap<>(BodyCase.class);

    public RequestTable(Setup setup) {
        this.setup = setup;
        this.memory = setup.node().memory().account(MemoryUse.PEER_INPUT);
    }

    /** Registers a handler that runs on the loop of the request's partition. */
    public void registerPartitionService(BodyCase kind, Service service) {
        partitionServices.put(kind, service);
    }

    /** Registers a handler that runs immediately on the transport thread. */
    public void registerNodeService(BodyCase kind, Service service) {
        nodeServices.put(kind, service);
    }

    @Override
    public void handle(String fromStoreId, List<PeerMessage> messages, Responder responder) {
        @Nullable List<PeerRequest>[] byLoop = newLists(setup.node().loops().size());
        for (PeerMessage message : messages) {
            PeerRequest request = new PeerRequest(
                    fromStoreId, message, responder, setup.node().rings());
            Service nodeService = nodeServices.get(message.getBodyCase());
            int partition = request.partition();
            if (!reserve(request)) {
                rejectAsOverloaded(request);
            } else if (!message.getRelayTo().isEmpty()) {
                if (!Relay.tryStart(setup.node(), request)) {
                    rejectAsOverloaded(request);
                }
            } else if (nodeService != null) {
                serve(nodeService, request);
            } else if (Integer.compareUnsigned(partition, setup.partitions()) >= 0) {
                request.reject(PeerStatus.PEER_NOT_A_REPLICA);
            } else {
                int loop = partition % byLoop.length;
                List<PeerRequest> batch = byLoop[loop];
                if (batch == null) {
                    batch = new ArrayList<>(messages.size());
                    byLoop[loop] = batch;
                }
                batch.add(request);
            }
        }
        for (int loop = 0; loop < byLoop.length; loop++) {
            List<PeerRequest> batch = byLoop[loop];
            if (batch != null) {
                post(setup.node().loops().get(loop), batch);
            }
        }
    }

    private void rejectAsOverloaded(PeerRequest request) {
        setup.overloaded().run();
        request.reject(PeerStatus.PEER_OVERLOADED);
    }

    /** Charges a request that can carry values. A forwarded one is new work, so it leaves memory for the writes that it causes. */
    private boolean reserve(PeerRequest request) {
        PeerMessage message = request.message();
        long bytes = switch (message.getBodyCase()) {
            case WRITE_REQUEST ->
                (long) message.getWriteRequest().getKey().size()
                        + message.getWriteRequest().getRecord().size();
            case GROUP_MESSAGE ->
                message.getGroupMessage().size() > REQUEST_BYTES
                        ? message.getGroupMessage().size()
                        : 0;
            case FORWARD_REQUEST -> {
                TxnRequest txn = message.getForwardRequest().getTxn();
                yield message.getSerializedSize()
                        + Limits.TXN_ITEM_BYTES
                                * (txn.getConditionsCount() + txn.getOperationsCount() + redisArguments(message));
            }
            case IMPORT_REQUEST, TXN_STEP -> message.getSerializedSize();
            default -> 0;
        };
        if (bytes == 0) {
            return true;
        }
        boolean forwarded = message.hasForwardRequest() || message.hasImportRequest();
        MemoryLease lease = memory.newLease();
        request.hold(lease);
        return lease.tryAdd(
                REQUEST_BYTES + bytes,
                forwarded && bytes > Priority.SMALL_BYTES ? Priority.LOW : Priority.forSize(bytes));
    }

    private static int redisArguments(PeerMessage message) {
        int count = 0;
        for (RedisArguments command : message.getForwardRequest().getRedis().getCommandsList()) {
            count += command.getArgumentsCount();
        }
        return count;
    }

    private void post(Loop loop, List<PeerRequest> requests) {
        long arrivalNanos = setup.node().clock().nanos();
        if (!loop.offer(() -> requests.forEach(request -> serveWhenRingReady(loop, request, arrivalNanos)))) {
            setup.overloaded().run();
            requests.forEach(request -> request.reject(PeerStatus.PEER_OVERLOADED));
        }
    }

    // --- on the loop

    private void serveWhenRingReady(Loop loop, PeerRequest request, long arrivalNanos) {
        if (setup.node().clock().nanos() - arrivalNanos > request.timeoutNanos()) {
            request.reject(PeerStatus.PEER_EXPIRED);
            return;
        }
        Ring ring = setup.node().rings().get();
        if (ring == null || ring.epoch() < request.epoch()) {
            loop.schedule(RING_POLL_NANOS, () -> serveWhenRingReady(loop, request, arrivalNanos));
            return;
        }
        Service service = partitionServices.get(request.message().getBodyCase());
        if (service == null) {
            request.reject(PeerStatus.PEER_FAILED);
        } else {
            serve(service, request);
        }
    }

    private void serve(Service service, PeerRequest request) {
        try {
            service.serve(request);
            if (request.message().getId() == 0) {
                request.releaseMemory();
            }
        } catch (MalformedMessageException bad) {
            setup.node().peers().reportMalformed(request.storeId(), bad);
            request.reject(PeerStatus.PEER_FAILED);
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static @Nullable List<PeerRequest>[] newLists(int length) {
        return new List[length];
    }
}

package io.kvcluster.node.rpc.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvcluster.node.access.AccessControl;
import io.kvcluster.node.access.Evidence;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyService;
import io.kvcluster.node.redis.RedisStats;
import io.kvcluster.node.rpc.ClusterView;
import io.kvcluster.node.rpc.NodeInfo;
import io.kvcluster.node.rpc.ResponseMemory;
import io.kvcluster.node.rpc.RpcBackend;
import io.kvcluster.node.rpc.RpcLimits;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.seams.memory.MemoryBudget;
import io.kvcluster.node.seams.memory.MemoryUse;
import io.kvcluster.proto.kv.GetMappingResponse;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.RingTable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A connection to the Redis port without a socket, in virtual time. */
public final class MemoryConnection implements RespConnection.Socket {
    /** The port of one node. */
    public static final class Port {
        private static final ClusterView NO_CLUSTER = new ClusterView() {
            @Override
            public Optional<RingTable> ring() {
                return Optional.empty();
            }

            @Override
            public List<NodeView> nodes() {
                return List.of();
            }

            @Override
            public Optional<String> leader() {
                return Optional.empty();
            }

            @Override
            public Optional<GetMappingResponse> mapping(Key key) {
                return Optional.empty();
            }
        };

        final RespServices services;

        public Port(KeyService keys, MemoryBudget memory, Clock clock, RespServer.Setup setup) {
            RpcBackend backend = new RpcBackend(new NodeInfo("demo", "demo-0", "0"), keys, NO_CLUSTER, null, null);
            services = RespServer.services(
                    backend,
                    AccessControl.NONE,
                    clock,
                    RpcLimits.of(memory, clock),
                    new ResponseMemory(memory.account(MemoryUse.RESPONSES), clock),
                    setup);
        }

        public RedisStats stats() {
            return services.stats();
        }

        /** @param loop runs a task after a delay in nanoseconds */
        public MemoryConnection connect(BiConsumer<Long, Runnable> loop) {
            return new MemoryConnection(services, loop);
        }
    }

    final RespConnection connection;
    boolean reading = true;
    boolean finished;
    boolean aborted;
    boolean draining;

    /** The bytes that had been received when the socket was corked; -1 if it was not. */
    int corkedAt = -1;

    private final BiConsumer<Long, Runnable> loop;
    private final StringBuilder received = new StringBuilder();
    private final List<String> replies = new ArrayList<>();
    private @Nullable List<Runnable> blockedWrites;
    private int at;

    private MemoryConnection(RespServices services, BiConsumer<Long, Runnable> loop) {
        this.loop = loop;
        this.connection = new RespConnection(services, this, new Evidence(false, List.of(), null, "127.0.0.1"));
    }

    /** Sends inline commands in one packet. */
    public MemoryConnection send(String... lines) {
        return sendRaw(String.join("\r\n", lines) + "\r\n");
    }

    MemoryConnection sendRaw(String bytes) {
        connection.onInput(Unpooled.copiedBuffer(bytes, ISO_8859_1));
        return this;
    }

    /** All complete replies. An error keeps its minus sign, a null is "nil", and an array looks like a list. */
    public List<String> replies() {
        for (int start = at; at < received.length(); start = at) {
            try {
                replies.add(parse());
            } catch (IndexOutOfBoundsException incomplete) {
                at = start;
                break;
            }
        }
        return List.copyOf(replies);
    }

    private String parse() {
        char type = received.charAt(at);
        String line = received.substring(at + 1, received.indexOf("\r\n", at));
        at += line.length() + 3;
        if (line.equals("-1") && type != ':') {
            return "nil";
        }
        return switch (type) {
            case '$' -> {
                int length = Integer.parseInt(line);
                at += length + 2;
                yield received.substring(at - length - 2, at).substring(0, length);
            }
            case '*' ->
                Stream.generate(this::parse)
                        .limit(Integer.parseInt(line))
                        .toList()
                        .toString();
            case '-' -> "-" + line;
            default -> line;
        };
    }

    void stopReading() {
        blockedWrites = new ArrayList<>();
    }

    void resumeReading() {
        List<Runnable> blocked = blockedWrites;
        blockedWrites = null;
        blocked.forEach(Runnable::run);
    }

    @Override
    public void post(Runnable task) {
        loop.accept(0L, task);
    }

    @Override
    public void schedule(long nanos, Runnable task) {
        loop.accept(Math.max(0, nanos), task);
    }

    @Override
    public ByteBuf allocate(int bytes) {
        return Unpooled.buffer(bytes);
    }

    @Override
    public void write(ByteBuf bytes, Runnable written) {
        if (blockedWrites == null) {
            received.append(bytes.toString(ISO_8859_1));
            written.run();
        } else {
            blockedWrites.add(() -> write(bytes, written));
        }
    }

    @Override
    public void update(boolean wantsInput, boolean busy, long bufferedBytes) {
        reading = wantsInput;
    }

    @Override
    public boolean isDraining() {
        return draining;
    }

    @Override
    public void cork() {
        corkedAt = received.length();
    }

    @Override
    public void finish() {
        finished = true;
    }

    @Override
    public void abort() {
        if (!aborted) {
            aborted = true;
            post(connection::onClosed);
        }
    }
}

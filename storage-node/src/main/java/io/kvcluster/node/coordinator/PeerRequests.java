package io.kvcluster.node.coordinator;

import com.google.protobuf.UnsafeByteOperations;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Refusal;
import io.kvcluster.node.peer.MalformedMessageException;
import io.kvcluster.node.peer.PeerMessageBuilders;
import io.kvcluster.node.peer.PeerRequest;
import io.kvcluster.node.peer.PeerValueDecoder;
import io.kvcluster.node.peer.RequestTable;
import io.kvcluster.node.replica.PartitionReplica;
import io.kvcluster.node.replica.ReadListener;
import io.kvcluster.node.replica.RecordView;
import io.kvcluster.node.replica.WriteListener;
import io.kvcluster.node.seams.Clock;
import io.kvcluster.node.version.KeyRecord;
import io.kvcluster.node.wire.ForwardCodec;
import io.kvcluster.node.wire.InvalidRequestException;
import io.kvcluster.proto.peer.Dot;
import io.kvcluster.proto.peer.ForwardAnswer;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.peer.PeerMessage.BodyCase;
import io.kvcluster.proto.peer.PeerStatus;
import io.kvcluster.proto.peer.ReadAnswer;
import io.kvcluster.proto.peer.ReadRequest;
import io.kvcluster.proto.peer.VersionAnswer;
import io.kvcluster.proto.peer.WriteAnswer;
import io.kvcluster.proto.peer.WriteRequest;
import io.kvcluster.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves other coordinators' requests to this node's replicas, and forwarded operations. */
final class PeerRequests {
    private final List<PartitionReplica> replicas;
    private final Supplier<@Nullable Ring> rings;
    private final Coordinator coordinator;
    private final Clock clock;
    private final OperationEvents events;

    PeerRequests(
            List<PartitionReplica> replicas,
            Supplier<@Nullable Ring> rings,
            Coordinator coordinator,
            Clock clock,
            OperationEvents events) {
        this.replicas = replicas;
        this.rings = rings;
        this.coordinator = coordinator;
        this.clock = clock;
        this.events = events;
    }

    void register(RequestTable table) {
        table.registerPartitionService(BodyCase.VERSION_QUESTION, this::queryVersion);
        table.registerPartitionService(BodyCase.READ_REQUEST, this::read);
        table.registerPartitionService(BodyCase.WRITE_REQUEST, this::write);
        table.registerNodeService(BodyCase.FORWARD_REQUEST, this::forwarded);
    }

    /** A forwarded command takes the same path as a client's. */
    private void forwarded(PeerRequest request) {
        Consumer<Outcome> done = outcome -> answer(request, ForwardCodec.encode(outcome));
        try {
            Command command =
                    ForwardCodec.decode(request.message().getForwardRequest(), clock.nanos() + request.timeoutNanos());
            if (request.message().getForwardRequest().getWholeRecord() && command instanceof Command.Get get) {
                coordinator.readRecord(get, RecordRead.fromLeader(read -> answer(request, read.toResponse())));
            } else if (isTraced(request)) {
                events.within(request.message().getTrace(), () -> coordinator.handle(command, done));
            } else {
                coordinator.handle(command, done);
            }
        } catch (InvalidRequestException e) {
            answer(request, ForwardCodec.encode(ForwardCodec.refusal(e)));
        }
    }

    private static void answer(PeerRequest request, ForwardAnswer response) {
        request.respond(PeerMessage.newBuilder().setForwardAnswer(response));
    }

    private boolean isTraced(PeerRequest request) {
        return events.tracing() && !request.message().getTrace().isEmpty();
    }

    private PeerRequest traced(PeerRequest request, OperationTrace.Step step) {
        return isTraced(request)
                ? request.beforeResponding(events.served(request.message().getTrace(), step))
                : request;
    }

    // --- on the partition's loop

    private void queryVersion(PeerRequest incoming) throws MalformedMessageException {
        Key key = PeerValueDecoder.key(incoming.message().getVersionQuestion().getKey());
        PeerRequest request = traced(incoming, OperationTrace.Step.VERSION_QUESTION);
        replicas.get(request.partition())
                .queryVersion(
                        key,
                        request.epoch(),
                        dot -> {
                            VersionAnswer.Builder response =
                                    VersionAnswer.newBuilder().setStatus(PeerStatus.OK);
                            if (dot != null) {
                                response.setGreatest(Dot.newBuilder()
                                        .setHlc(dot.hlc())
                                        .setStore(dot.actor().storeId())
                                        .setIncarnation(dot.actor().incarnation()));
                            }
                            request.respond(PeerMessageBuilders.next().setVersionAnswer(response));
                        },
                        request::reject);
    }

    private void read(PeerRequest incoming) throws MalformedMessageException {
        ReadRequest read = incoming.message().getReadRequest();
        Key key = PeerValueDecoder.key(read.getKey());
        PeerRequest request = traced(incoming, OperationTrace.Step.READ);
        PartitionReplica replica = replicas.get(request.partition());
        ReadListener listener = new ReadListener() {
            @Override
            public void onRecord(RecordView held) {
                ReadAnswer.Builder response = ReadAnswer.newBuilder()
                        .setStatus(PeerStatus.OK)
                        .setExists(held.meta() != null)
                        .setDigest(held.digest())
                        .setGeneration(replica.ownership(key, held).code());
                byte[] encoded = held.encoded();
                if (encoded != null) {
                    response.setRecord(UnsafeByteOperations.unsafeWrap(encoded));
                }
                request.respond(PeerMessageBuilders.next().setReadAnswer(response));
            }

            @Override
            public void refused(Refusal why) {
                if (why == Refusal.CANNOT_SAY
                        && read.getRepair()
                        && replica.repair().corrupt().contains(key)) {
                    request.reject(PeerStatus.PEER_RECORD_DAMAGED);
                } else {
                    request.reject(why);
                }
            }
        };
        if (read.getRepair() && !read.getDigestOnly()) {
            replica.repair().read(key, request.epoch(), listener);
        } else {
            replica.read(key, request.epoch(), fullLimit(read), read.getKnown(), listener);
        }
    }

    /** The largest record to return in full instead of as a digest. */
    private static int fullLimit(ReadRequest read) {
        if (!read.getDigestOnly()) {
            return Integer.MAX_VALUE;
        }
        return read.getRepair() ? 0 : Limits.FULL_READ_BYTES;
    }

    private void write(PeerRequest incoming) throws MalformedMessageException {
        WriteRequest write = incoming.message().getWriteRequest();
        byte[] encoded = PeerValueDecoder.bytes(write.getRecord());
        KeyRecord record = PeerValueDecoder.record(encoded);
        Key key = PeerValueDecoder.key(write.getKey());
        boolean writeBack = write.getWriteBack();
        PeerRequest request = traced(incoming, writeBack ? OperationTrace.Step.WRITE_BACK : OperationTrace.Step.WRITE);
        PartitionReplica replica = replicas.get(request.partition());
        WriteListener listener = new WriteListener() {
            @Override
            public void durable() {
                WriteAnswer.Builder response = WriteAnswer.newBuilder().setStatus(PeerStatus.OK);
                if (writeBack) {
                    response.setDigest(replica.repair().digest(key))
                            .setPauseMillis(replica.repair().pauseMillis());
                }
                request.respond(PeerMessageBuilders.next().setWriteAnswer(response));
            }

            @Override
            public void refused(Refusal why) {
                request.reject(why);
            }
        };
        if (!write.getLinkId().isEmpty() && !hasLink(write.getLinkId())) {
            request.reject(Refusal.CANNOT_SAY);
        } else if (!write.getLinkId().isEmpty() && isRecopying()) {
            replica.recopy(key, record, encoded, request.epoch(), listener);
        } else if (!writeBack) {
            replica.write(key, record, encoded, request.epoch(), listener);
        } else if (isMember(request.storeId())) {
            replica.writeBack(key, record, encoded, request.epoch(), write.getOfRead(), listener);
        } else {
            replica.mergeFromReplacedMember(key, record, encoded, request.epoch(), listener);
        }
    }

    /** <b>Must</b>: each replica checks this itself, which fences the old primary after a promotion. */
    private boolean hasLink(String linkId) {
        Ring ring = rings.get();
        return ring != null && ring.link().accepts(linkId);
    }

    private boolean isRecopying() {
        Ring ring = rings.get();
        return ring != null && ring.link().isRecopying();
    }

    /** A replaced member can still send its records, but stricter merge rules apply. */
    private boolean isMember(String storeId) {
        Ring ring = rings.get();
        return ring != null && ring.member(storeId).isPresent();
    }
}

package io.kvcluster.node.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContext;
import io.kvcluster.proto.kv.Failure;
import io.kvcluster.proto.kv.PutRequest;
import io.kvcluster.proto.peer.ForwardAnswer;
import io.kvcluster.proto.peer.ForwardRequest;
import io.kvcluster.testing.Inputs;
import io.kvcluster.testing.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ForwardCodecTest {
    private static final long DEADLINE = Long.MAX_VALUE - 3;

    @Property(tries = 300)
    @Tag("tier2")
    void aCommandArrivesAsItWasSentAndIsMarkedForwarded(Inputs inputs) throws Exception {
        Command sent = command(inputs);
        Command arrived = ForwardCodec.decode(
                ForwardRequest.parseFrom(ForwardCodec.encode(sent).toByteArray()), DEADLINE);
        assertThat(arrived.request().forwarded()).isTrue();
        assertThat(arrived)
                .usingRecursiveComparison()
                .ignoringFields("request.forwarded", "request.deadlineNanos")
                .isEqualTo(sent);
        assertThat(arrived.request().deadlineNanos()).isEqualTo(DEADLINE);
    }

    @Property(tries = 300)
    void anOutcomeRoundTrips(Inputs inputs) throws Exception {
        Outcome given = outcome(inputs);
        Outcome arrived = ForwardCodec.decode(
                ForwardAnswer.parseFrom(ForwardCodec.encode(given).toByteArray()));
        assertThat(arrived).usingRecursiveComparison().isEqualTo(given);
    }

    @Test
    void aReadOfNothingButDeletesArrivesAsNotFoundWithItsContext() {
        var service = new Outcome.ServingInfo("n1", ConsistencyLevel.QUORUM, 2, 7);
        var deleted = new Outcome.Read(
                List.of(new Outcome.Version(9, new byte[0], true), new Outcome.Version(8, new byte[0], true)),
                new byte[] {1, 2},
                service);
        assertThat(ForwardCodec.decode(ForwardCodec.encode(deleted)))
                .usingRecursiveComparison()
                .isEqualTo(new Outcome.Read(List.of(), new byte[] {1, 2}, service));
    }

    @Test
    void thePrimaryValueIsTheLiveSiblingWithTheHighestDot() {
        var live = new Outcome.Version(8, new byte[] {5}, false);
        var read = new Outcome.Read(
                List.of(new Outcome.Version(9, new byte[0], true), live),
                new byte[0],
                new Outcome.ServingInfo("n1", ConsistencyLevel.ONE, 1, 1));
        assertThat(ResponseCodec.newestLiveVersion(read)).contains(live);
        var wire = ResponseCodec.encode(read, live, 0);
        assertThat(wire.getVersion()).isEqualTo(8);
        assertThat(wire.getSiblingsList()).hasSize(2);
        assertThat(wire.getSiblings(0).getDeleted()).isTrue();
    }

    @Test
    void theRingEpochIsNamedOnlyToACallerWhoseRingIsOlder() {
        var applied = new Outcome.Applied(1, new byte[0], new Outcome.ServingInfo("n1", ConsistencyLevel.ONE, 1, 7));
        assertThat(ResponseCodec.encode(applied, 0).getServedBy().getRingEpoch())
                .isEqualTo(7);
        assertThat(ResponseCodec.encode(applied, 6).getServedBy().getRingEpoch())
                .isEqualTo(7);
        assertThat(ResponseCodec.encode(applied, 7).getServedBy().getRingEpoch())
                .isZero();
        assertThat(ResponseCodec.encode(applied, 8).getServedBy().getRingEpoch())
                .isZero();
    }

    @Test
    void aForwardedRequestThatBreaksARuleIsRefusedAsNotApplied() {
        var forward = ForwardRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFrom(new byte[Limits.KEY_BYTES + 1])))
                .build();
        var refused = catchThrowableOfType(InvalidRequestException.class, () -> ForwardCodec.decode(forward, 0));
        assertThat(ForwardCodec.refusal(refused))
                .isEqualTo(new Outcome.NotApplied(
                        Reason.KEY_TOO_LARGE, false, "key has 4097 bytes, more than the limit of 4096"));
    }

    @Test
    void aForwardedOperationOfAnUnknownKindIsRefused() {
        assertThatThrownBy(() -> ForwardCodec.decode(ForwardRequest.getDefaultInstance(), 0))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("has no supported operation");
    }

    @Test
    void anAnswerOfAnUnknownKindIsUnknown() {
        assertThat(ForwardCodec.decode(ForwardAnswer.getDefaultInstance())).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aFailureWithoutTheNotAppliedFlagIsUnknown() {
        var answer = ForwardAnswer.newBuilder()
                .setFailure(Failure.newBuilder().setReasonValue(777).setMessage("new trouble"))
                .build();
        assertThat(ForwardCodec.decode(answer)).isEqualTo(new Outcome.Unknown(Reason.INTERNAL, "new trouble"));
    }

    private static Command command(Inputs inputs) {
        Key key = Key.of(inputs.bytes(1, Limits.KEY_BYTES));
        ConsistencyLevel level = inputs.random().nextInt(5) == 0
                ? null
                : inputs.oneOf(
                        ConsistencyLevel.LOCAL,
                        ConsistencyLevel.ONE,
                        ConsistencyLevel.EVENTUAL,
                        ConsistencyLevel.QUORUM,
                        ConsistencyLevel.ALL);
        String id = inputs.string(Inputs.characters('!', '~'), 0, Limits.REQUEST_ID_CHARACTERS);
        var request = new RequestContext(level, inputs.anyLong(), id, false, null);
        byte[] context = inputs.bytes(0, 200);
        return switch (inputs.random().nextInt(3)) {
            case 0 -> new Command.Get(key, request);
            case 1 ->
                new Command.Put(
                        key, inputs.bytes(0, 5_000), context, inputs.longBetween(0, Limits.TTL_MILLIS), request);
            default -> new Command.Delete(key, context, request);
        };
    }

    private static Outcome outcome(Inputs inputs) {
        var service = new Outcome.ServingInfo(
                inputs.string(Inputs.LETTERS, 0, 10),
                inputs.oneOf(ConsistencyLevel.values()),
                inputs.intBetween(0, 7),
                inputs.longBetween(1, Long.MAX_VALUE));
        Reason reason = inputs.oneOf(Arrays.stream(Reason.values())
                .filter(r -> r != Reason.NOT_FOUND)
                .toArray(Reason[]::new));
        String message = inputs.string(Inputs.ALL_CHARACTERS, 0, 30).replaceAll("\\p{Cs}", "");
        return switch (inputs.random().nextInt(4)) {
            case 0 -> new Outcome.Applied(inputs.anyLong(), inputs.bytes(0, 50), service);
            case 1 -> new Outcome.Read(siblings(inputs), inputs.bytes(0, 50), service);
            case 2 -> new Outcome.NotApplied(reason, inputs.random().nextBoolean(), message);
            default -> new Outcome.Unknown(reason, message);
        };
    }

    private static List<Outcome.Version> siblings(Inputs inputs) {
        List<Outcome.Version> siblings = new ArrayList<>(
                inputs.list(0, 4, () -> new Outcome.Version(inputs.anyLong(), inputs.bytes(0, 100), false)));
        if (!siblings.isEmpty() && inputs.random().nextBoolean()) {
            siblings.addFirst(new Outcome.Version(Long.MAX_VALUE, new byte[0], true));
        }
        return siblings;
    }
}

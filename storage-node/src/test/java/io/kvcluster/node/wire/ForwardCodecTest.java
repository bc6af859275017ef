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
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class ForwardCodecTest {
    private static final long DEADLINE = Long.MAX_VALUE - 3;

    @Property(tries = 300)
    void aCommandArrivesAsItWasSentAndIsMarkedForwarded(@ForAll("commands") Command sent) throws Exception {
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
    void anOutcomeRoundTrips(@ForAll("outcomes") Outcome given) throws Exception {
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

    @Provide
    Arbitrary<Command> commands() {
        var key = bytes(1, Limits.KEY_BYTES).map(Key::of);
        var level = Arbitraries.of(
                        ConsistencyLevel.LOCAL,
                        ConsistencyLevel.ONE,
                        ConsistencyLevel.EVENTUAL,
                        ConsistencyLevel.QUORUM,
                        ConsistencyLevel.ALL)
                .injectNull(0.2);
        var deadline = Arbitraries.longs();
        var id = Arbitraries.strings().withCharRange('!', '~').ofMaxLength(Limits.REQUEST_ID_CHARACTERS);
        var context = bytes(0, 200);
        return Arbitraries.oneOf(
                Combinators.combine(key, level, deadline, id)
                        .as((k, l, d, i) -> (Command) new Command.Get(k, new RequestContext(l, d, i, false, null))),
                Combinators.combine(
                                key,
                                bytes(0, 5_000),
                                context,
                                Arbitraries.longs().between(0, RequestRules.MAX_TTL_MILLIS),
                                level,
                                deadline,
                                id)
                        .as((k, v, c, ttl, l, d, i) ->
                                (Command) new Command.Put(k, v, c, ttl, new RequestContext(l, d, i, false, null))),
                Combinators.combine(key, context, level, deadline, id).as((k, c, l, d, i) ->
                        (Command) new Command.Delete(k, c, new RequestContext(l, d, i, false, null))));
    }

    @Provide
    Arbitrary<Outcome> outcomes() {
        var service = Combinators.combine(
                        Arbitraries.strings().alpha().ofMaxLength(10),
                        Arbitraries.of(ConsistencyLevel.class),
                        Arbitraries.integers().between(0, 7),
                        Arbitraries.longs().greaterOrEqual(1))
                .as(Outcome.ServingInfo::new);
        var version = Combinators.combine(Arbitraries.longs(), bytes(0, 100))
                .as((v, value) -> new Outcome.Version(v, value, false));
        var siblings = Combinators.combine(version.list().ofMaxSize(4), Arbitraries.of(true, false))
                .as((list, tombstone) -> {
                    if (!tombstone || list.isEmpty()) {
                        return list;
                    }
                    var more = new java.util.ArrayList<>(list);
                    more.addFirst(new Outcome.Version(Long.MAX_VALUE, new byte[0], true));
                    return more;
                });
        var reason = Arbitraries.of(Reason.class).filter(r -> r != Reason.NOT_FOUND);
        var message = Arbitraries.strings().ofMaxLength(30).map(text -> text.replaceAll("\\p{Cs}", ""));
        return Arbitraries.oneOf(
                Combinators.combine(Arbitraries.longs(), bytes(0, 50), service)
                        .as((v, c, s) -> (Outcome) new Outcome.Applied(v, c, s)),
                Combinators.combine(siblings, bytes(0, 50), service)
                        .as((v, c, s) -> (Outcome) new Outcome.Read(v, c, s)),
                Combinators.combine(reason, Arbitraries.of(true, false), message)
                        .as((r, again, m) -> (Outcome) new Outcome.NotApplied(r, again, m)),
                Combinators.combine(reason, message).as((r, m) -> (Outcome) new Outcome.Unknown(r, m)));
    }

    private static Arbitrary<byte[]> bytes(int least, int most) {
        return Arbitraries.bytes().array(byte[].class).ofMinSize(least).ofMaxSize(most);
    }
}

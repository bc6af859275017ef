package io.kvcluster.node.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.ConsistencyLevel;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.Transaction;
import io.kvcluster.proto.kv.TxnRequest;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TxnCodecTest {
    private static final String GET = "operations { key: 'k' get {} }";

    @Test
    void aForwardedTransactionKeepsEveryField() throws Exception {
        TxnRequest request = parse("""
                conditions { key: 'k' version: 0 }
                conditions { key: 'k' exists: false }
                conditions { key: 'k' value: '' }
                operations { key: 'k' get {} }
                operations { key: 'k' put { value: 'v' ttl_millis: 5 } }
                operations { key: 'k' put { keep_ttl: true } }
                operations { key: 'k' delete {} }
                operations { key: 'k' increment { by: -2 min: -3 max: 4 ttl_millis: 6 } }
                operations { key: 'k' expire { ttl_millis: 7 } }
                operations { key: 'k' expire { persist: true } }
                idempotency_key: 'once' sequence: 9 request_id: 'id' forward_to_leader: true replication: SYNC
                """);

        Command.Txn sent = TxnCodec.decode(request, 0, false);
        Command.Txn forwarded = (Command.Txn) ForwardCodec.decode(
                ForwardCodec.toLeader(new Command.Txn(sent.transaction().ofCaller("user:ada"), sent.request()), false),
                0);

        assertThat(TxnCodec.encode(forwarded)).isEqualTo(request);
        assertThat(forwarded.transaction().idempotency()).isEqualTo(new Transaction.Idempotency("once", 9, "user:ada"));
    }

    @Test
    void anIncrementDefaultsToOneWithoutBounds() throws Exception {
        Command.Txn txn = TxnCodec.decode(parse("operations { key: 'k' increment {} }"), 0, false);

        assertThat(txn.transaction().operations())
                .containsExactly(new Transaction.Increment(txn.key(), 1, Long.MIN_VALUE, Long.MAX_VALUE, 0));
    }

    @Test
    void aForwardedOutcomeKeepsEveryField() {
        Outcome committed = new Outcome.Committed(
                5,
                List.of(new Transaction.Result(true, new byte[] {1}, 4, 3)),
                new Outcome.ServingInfo("node", ConsistencyLevel.STRONG, 2, 7),
                true);

        for (Outcome outcome : List.of(
                committed,
                Outcome.NotApplied.at(new Outcome.FailedItem(0, Key.of("k"), 9), Reason.CONDITION_FAILED, "no", 4))) {
            assertThat(ForwardCodec.decode(ForwardCodec.encode(outcome)))
                    .usingRecursiveComparison()
                    .isEqualTo(outcome);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sequence: 1 | INVALID_PARAMETER | idempotency_key
            conditions { key: "k" } | INVALID_BODY | conditions[0].test
            operations { get {} } | KEY_EMPTY | operations[1].key
            operations { key: "k" } | INVALID_OPERATION | operations[1].operation
            operations { key: "k" expire { persist: false } } | INVALID_TTL | operations[1].ttl_millis
            operations { key: "k" put { ttl_millis: 1 keep_ttl: true } } | INVALID_TTL | operations[1].keep_ttl
            operations { key: "k" increment { min: 1 max: 0 } } | INVALID_PARAMETER | operations[1].min
            """)
    void anInvalidItemIsNamed(String item, Reason reason, String field) throws Exception {
        assertRejected(parse(GET + item), reason, field);
    }

    @Test
    void theSizeIsLimited() throws Exception {
        TxnRequest.Builder large = parse("conditions { key: 'k' value: 'v' }").toBuilder();
        for (int i = 0; i < 2; i++) {
            large.addOperationsBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .getPutBuilder()
                    .setValue(ByteString.copyFrom(new byte[Limits.VALUE_BYTES]));
        }

        assertRejected(large.build(), Reason.TXN_TOO_LARGE, "operations[1]");
        assertRejected(
                parse(IntStream.rangeClosed(0, 128)
                        .mapToObj(i -> "operations { key: '" + i + "' get {} }")
                        .collect(Collectors.joining())),
                Reason.TXN_TOO_LARGE,
                "operations[128]");
        assertRejected(parse(GET.repeat(257)), Reason.TXN_TOO_LARGE, "transaction");
        assertRejected(parse(""), Reason.INVALID_BODY, "operations");
        assertThat(TxnCodec.decode(large.clearConditions().build(), 0, false).isRead())
                .isFalse();
        assertThat(TxnCodec.decode(parse(GET.repeat(256)), 0, false).isRead()).isTrue();
    }

    @Test
    void aFieldOfALaterReleaseIsRejected() throws Exception {
        UnknownFieldSet later =
                UnknownFieldSet.newBuilder().mergeVarintField(99, 1).build();

        assertRejected(parse(GET).toBuilder().setUnknownFields(later).build(), Reason.NOT_BUILT, "transaction");
        TxnRequest.Builder nested = parse(GET).toBuilder();
        nested.getOperationsBuilder(0).getGetBuilder().setUnknownFields(later);
        assertRejected(nested.build(), Reason.NOT_BUILT, "operations[0]");
    }

    private static void assertRejected(TxnRequest request, Reason reason, String field) {
        assertThatThrownBy(() -> TxnCodec.decode(request, 0, false))
                .isInstanceOfSatisfying(
                        InvalidRequestException.class,
                        invalid -> assertThat(invalid.error())
                                .extracting(InvalidRequest::reason, InvalidRequest::field)
                                .containsExactly(reason, field));
    }

    private static TxnRequest parse(String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, TxnRequest.class);
    }
}

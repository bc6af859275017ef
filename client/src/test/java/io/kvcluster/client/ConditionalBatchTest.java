package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ConditionalBatchTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("seat");
    private static final BatchItem PUT_IF_ABSENT =
            new BatchItem.If(new Condition.Absent(), new BatchItem.Put(KEY, ByteString.copyFromUtf8("ada")));

    @AutoClose
    private final FakeCluster cluster = FakeCluster.inProcess(3);

    @AutoClose
    private final KvClient client = cluster.client();

    @Test
    void aMismatchHasTheCurrentVersion() {
        List<BatchOutcome> results =
                client.conditionalBatch(List.of(PUT_IF_ABSENT, PUT_IF_ABSENT), RequestOptions.DEFAULT);

        long version = ((WriteOutcome.Applied) results.getFirst().outcome()).version();
        assertThat(results.getFirst().mismatch()).isEmpty();
        assertThat(results.getLast().mismatch()).contains(new ConditionalOutcome.Mismatch(version));
    }

    @Test
    void aPlainBatchReportsAMismatchAsNotApplied() {
        assertThat(client.batch(List.of(PUT_IF_ABSENT, PUT_IF_ABSENT), RequestOptions.DEFAULT)
                        .getLast())
                .isInstanceOfSatisfying(
                        WriteOutcome.NotApplied.class,
                        refused -> assertThat(refused.reason()).isEqualTo("VERSION_MISMATCH"));
    }

    @Test
    void optionsThatBelongToOneKeyAreRefusedInsteadOfIgnored() {
        RequestOptions lasting = RequestOptions.DEFAULT.lasting(Duration.ofSeconds(5));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.batch(List.of(PUT_IF_ABSENT), lasting))
                .withMessageContainingAll("PT5S", "a batch");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.batch(List.of(PUT_IF_ABSENT), RequestOptions.DEFAULT.after(KEY)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.txn(Txn.builder().put(KEY, KEY).build(), lasting));
        assertThatIllegalArgumentException().isThrownBy(() -> client.transact(scope -> scope.put(KEY, KEY), lasting));
    }

    /** The fake node returns the key as the context. */
    @Test
    void aKeyThatIsNotFoundHasItsCausalContext() {
        assertThat(client.batch(List.of(new BatchItem.Get(KEY)), RequestOptions.DEFAULT))
                .containsExactly(new GetOutcome.NotFound(KEY));
    }
}

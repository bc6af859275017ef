package io.kvcluster.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.wire.ForwardCodec;
import io.kvcluster.proto.kv.TxnResult;
import io.kvcluster.proto.peer.PeerMessage;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class PeerRejectionsTest {
    @Test
    void onlyLargeResultsOfATransactionAreDroppedAndItsOutcomeIsThenUnknown() {
        PeerMessage large = txnResponse(Limits.TXN_ITEMS);

        assertThat(PeerRejections.isRefusable(txnResponse(1))).isFalse();
        assertThat(PeerRejections.isRefusable(large)).isTrue();
        assertThat(ForwardCodec.decode(PeerRejections.overloaded(large).getForwardAnswer()))
                .isInstanceOf(Outcome.Unknown.class);
    }

    private static PeerMessage txnResponse(int results) {
        PeerMessage.Builder response = PeerMessage.newBuilder();
        response.getForwardAnswerBuilder()
                .getTxnBuilder()
                .addAllResults(Collections.nCopies(results, TxnResult.getDefaultInstance()));
        return response.build();
    }
}

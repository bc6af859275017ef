package io.kvcluster.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.KeyRange;
import io.kvcluster.node.command.KeyWatcher;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.feed.FeedReport;
import io.kvcluster.node.feed.ForeignTokens;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A watch resumes from a usable token. Otherwise it fails or lists again, but never leaves a gap. */
class WatchResumeTest {
    private final WatchScript cluster = new WatchScript(WatchScript.SMALL);

    @Test
    void anotherNodeSendsOnlyTheChangesSinceTheToken() {
        List<Key> keys = cluster.keys(3);
        keys.forEach(key -> cluster.put(key, "old"));
        String token = cluster.token(WatchScript.PREFIX);
        cluster.put(keys.get(0), "new");
        long version = cluster.delete(keys.get(1));

        WatchProbe watch = WatchProbe.open(
                cluster.script, cluster.replicas.getLast(), new KeyWatcher.Query(WatchScript.PREFIX, true, token));
        watch.awaitSynced();

        assertThat(watch.values()).containsExactly("new");
        assertThat(watch.events(WatchEvent.Delete.class)).containsExactly(new WatchEvent.Delete(keys.get(1), version));
        assertThat(watch.events(WatchEvent.Reset.class)).isEmpty();
    }

    @Test
    void aMalformedTokenIsInvalid() {
        assertInvalid("not a token", "it is not base64url");
    }

    @Test
    void aTokenForAnotherPrefixIsInvalid() {
        assertInvalid(cluster.token(KeyRange.of(cluster.key)), "it was issued for another key or prefix");
    }

    @Test
    void aTokenOfAnotherClusterIsGone() {
        cluster.put(cluster.key, "current");

        assertGone(ForeignTokens.of(WatchScript.PREFIX));
    }

    @Test
    void aTokenFromBeforeTheJournalsAndTheWatermarkIsGone() {
        String token = cluster.token(WatchScript.PREFIX);
        cluster.put(cluster.key, "current");
        cluster.overflowJournals(cluster.record("filler"), cluster.replicas);
        cluster.raiseWatermark();

        assertGone(token);
    }

    private void assertInvalid(String token, String cause) {
        for (boolean list : List.of(false, true)) {
            Outcome.NotApplied error =
                    cluster.open(WatchScript.PREFIX, list, token).awaitError();
            assertThat(error.reason()).isEqualTo(Reason.INVALID_PARAMETER);
            assertThat(error.retryable()).isFalse();
            assertThat(error.message()).endsWith(cause);
        }
        assertThat(cluster.report(cluster.observer).watches()).isZero();
    }

    private void assertGone(String token) {
        WatchProbe withoutList = cluster.resume(WatchScript.PREFIX, token);
        Outcome.NotApplied error = withoutList.awaitError();
        assertThat(error.reason()).isEqualTo(Reason.HISTORY_GONE);
        assertThat(error.retryable()).isFalse();
        assertThat(withoutList.isSynced()).isFalse();

        WatchProbe withList = cluster.open(WatchScript.PREFIX, true, token);
        assertThat(withList.awaitSynced()).isEqualTo(Map.of(cluster.key, "current"));
        assertThat(withList.events(WatchEvent.Reset.class)).hasSize(1);
        assertThat(cluster.report(cluster.observer))
                .returns(2L, FeedReport::resets)
                .returns(1, FeedReport::watches);
    }
}

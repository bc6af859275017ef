package io.kvcluster.e2e.production;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;

final class CrashesTest {
    private final Crashes crashes = new Crashes();

    @Test
    void aKillExplainsOneRestart() {
        crashes.killed(pod("a", 0, "Error"));
        crashes.observe(pod("a", 1, "Error"));
        assertThat(crashes.found()).isEmpty();
        crashes.observe(pod("a", 2, "Error"));
        assertThat(crashes.found()).singleElement().asString().contains("2 restarts after 1 kills");
    }

    @Test
    void aRecreatedPodNeitherInheritsAKillNorHidesARestart() {
        crashes.killed(pod("a", 0, "Error"));
        crashes.observe(pod("b", 1, "Error"));
        crashes.observe(pod("c", 0, "Error"));
        assertThat(crashes.found()).singleElement().asString().contains("1 restarts after 0 kills");
    }

    @Test
    void aKillDoesNotExplainAnOomKill() {
        crashes.killed(pod("a", 0, "Error"));
        crashes.observe(pod("a", 1, "OOMKilled"));
        assertThat(crashes.found()).containsExactly("kv-0 was OOMKilled");
    }

    @Test
    void aLoggedErrorCountsWithoutARestart() {
        crashes.observeLog("kv-0", "java -XX:+ExitOnOutOfMemoryError");
        assertThat(crashes.found()).isEmpty();
        crashes.observeLog("kv-0", "started\njava.lang.OutOfMemoryError: Cannot reserve 4194304 bytes");
        crashes.observeLog("kv-1", "io.netty.util.internal.OutOfDirectMemoryError: failed to allocate");
        assertThat(crashes.found()).hasSize(2);
    }

    private static Pod pod(String uid, int restarts, String reason) {
        return Serialization.unmarshal("""
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "kv-0", "uid": "%s"},
                 "status": {"containerStatuses": [{"restartCount": %d, "lastState": {"terminated": {"reason": "%s"}}}]}}""".formatted(uid, restarts, reason), Pod.class);
    }
}

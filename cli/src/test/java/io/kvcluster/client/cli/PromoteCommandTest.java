package io.kvcluster.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kv promote} and {@code kv unlink} against an API server that plays the operator's part. */
class PromoteCommandTest {
    private static final String ID = "00112233aabbccdd";
    private static final String KEY = "kvclusters/west";

    @TempDir
    Path directory;

    private FakeKubernetes api;

    @BeforeEach
    void start() throws IOException {
        api = new FakeKubernetes(directory);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void previewShowsTheLagAndChangesNothing() throws IOException {
        linked("Secondary", "");

        Kv preview = api.run("promote");

        assertThat(preview.code()).as(preview.err()).isZero();
        assertThat(preview.out())
                .contains(
                        "default/west is the secondary of east",
                        "Disconnected: no response",
                        "at least 30s and less than 60s",
                        "cannot be undone",
                        "--confirm=" + ID + " --lose-undelivered-writes");
        assertThat(api.run("promote", "-o", "json")
                        .json()
                        .at("/link/lagSeconds")
                        .asInt())
                .isEqualTo(30);
        assertThat(api.writes()).isEmpty();
    }

    @Test
    void removesAndConfirmsInOneEditThenWaitsForTheNodes() throws IOException {
        connectedSecondary();
        api.scriptAfterPatch(unlinked(4, "True"), "unavailable", unlinked(5, "False"), unlinked(5, "True"));

        Kv promote = api.run("promote", "--confirm", "west");

        assertThat(promote.code()).as(promote.err()).isZero();
        assertThat(promote.out()).endsWith("west has no link and accepts writes\n");
        assertThat(api.writes()).containsExactly("PATCH " + KEY);
        assertThat(api.get(KEY).path("spec").has("link")).isFalse();
        assertThat(api.get(KEY)
                        .at("/metadata/annotations")
                        .path("kvcluster.io/unlink")
                        .asText())
                .isEqualTo(ID);
        assertThat(api.get(KEY).path("status")).isEqualTo(FakeKubernetes.yaml(unlinked(5, "True")));
    }

    @Test
    void canBeRepeatedDuringAndAfterThePromotion() throws IOException {
        connectedSecondary();
        Kv interrupted = api.run("promote", "--confirm=" + ID, "--limit=1ms");
        assertThat(interrupted.code()).isEqualTo(1);
        assertThat(interrupted.err()).contains("continues in the background", "waiting for the operator");

        api.scriptAfterPatch(unlinked(5, "True"));
        assertThat(api.run("promote", "--confirm=" + ID).code()).isZero();

        Kv again = api.run("promote", "--confirm");
        assertThat(again.code()).isZero();
        assertThat(again.err()).contains("was already removed");
        assertThat(api.writes()).hasSize(2);
    }

    @Test
    void refusalsChangeNothing() throws IOException {
        assertRefused("KvCluster west was not found in namespace default", "promote", "west", "--confirm");
        api.put(KEY, "{spec: {}}");
        assertRefused("has no link", "promote", "--confirm");
        api.put(KEY, "{spec: {link: {role: Secondary}}}");
        assertRefused("initial copy is incomplete (the copy has not started)", "promote", "--confirm");
        api.put(KEY, """
                spec: {link: {role: Secondary}}
                status:
                  link: {id: %s, role: Secondary, copiedPartitions: 7, partitions: 64}
                  conditions: [{type: Available, status: 'False', reason: InitialCopy}]
                """.formatted(ID));
        assertRefused("initial copy is incomplete (7 of 64 partitions)", "promote", "--confirm");
        linked("Secondary", "");
        assertRefused("--confirm is 1234, but the link of west is " + ID, "promote", "--confirm=1234");
        assertRefused("is the secondary of its link", "unlink", "--confirm");
        linked("Secondary", "paused: true");
        assertRefused("has spec.paused: true", "promote", "--confirm");
        linked("Primary", "");
        assertRefused("with kv unlink", "promote", "--confirm");
    }

    @Test
    void unlinksAPrimaryAndSaysThatItStaysReadOnly() throws IOException {
        linked("Primary", "readOnly: true");
        api.scriptAfterPatch(unlinked(5, "True"));

        Kv unlink = api.run("unlink", "west", "--confirm");

        assertThat(unlink.code()).as(unlink.err()).isZero();
        assertThat(unlink.out()).contains("stays read-only until spec.readOnly is false");
        assertThat(api.get(KEY).path("spec")).isEqualTo(FakeKubernetes.yaml("{readOnly: true}"));
    }

    @Test
    void previewPromisesNoWritesIfTheLagIsUnknown() throws IOException {
        linked("Secondary", "");
        api.put(KEY, api.get(KEY).toString().replace(",\"lagSeconds\":30", ""));

        assertThat(api.run("promote").out())
                .contains("may have lost data")
                .doesNotContain("synchronous writes are not");
    }

    @Test
    void aFailoverNeedsItsOwnOptionWhichALaterAttemptDoesNotInherit() throws IOException {
        linked("Secondary", "");
        assertRefused("Its asynchronous writes that have not arrived are lost", "promote", "--confirm");

        Kv failover = api.run("promote", "--confirm", "--lose-undelivered-writes", "--no-wait");

        assertThat(failover.code()).as(failover.err()).isZero();
        assertThat(acceptedLoss()).isEqualTo("undelivered-writes:" + ID);

        api.put(KEY, api.get(KEY).toString().replace("Disconnected", "InSync"));

        assertThat(api.run("promote", "--confirm", "--no-wait").out()).contains("no acknowledged write is lost");
        assertThat(acceptedLoss()).isEmpty();
    }

    @Test
    void unlinkNeedsTheOptionOnlyForMultiWriterKeys() throws IOException {
        linked("Primary", "");
        api.put(
                KEY,
                api.get(KEY).toString().replace("\"lagSeconds\":30", "remoteClusterId: c, multiWriterPrefixes: [a]"));

        assertRefused("multi-writer writes that have not arrived are lost", "unlink", "--confirm");
    }

    @Test
    void stopsWaitingIfTheOperatorCannotDrain() throws IOException {
        connectedSecondary();
        api.scriptAfterPatch(
                "{observedGeneration: 9, link: {id: a}, blockedBy: [{check: LossNotConfirmed, object: spec.link, message: the cause, remedy: fix it}]}");

        Kv held = api.run("promote", "--confirm", "--limit=1m");

        assertThat(held.code()).isEqualTo(1);
        assertThat(held.err()).contains("is held", "the cause", "--lose-undelivered-writes");
    }

    private String acceptedLoss() {
        return api.get(KEY)
                .at("/metadata/annotations")
                .path("kvcluster.io/accept-loss")
                .asText();
    }

    private void connectedSecondary() throws IOException {
        linked("Secondary", "");
        api.put(KEY, api.get(KEY).toString().replace("Disconnected", "InSync"));
    }

    private void assertRefused(String message, String... arguments) {
        Kv refused = api.run(arguments);
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains(message);
        assertThat(api.writes()).isEmpty();
    }

    private void linked(String role, String moreSpec) throws IOException {
        api.put(KEY, """
                apiVersion: kvcluster.io/v1beta1
                kind: KvCluster
                metadata: {namespace: default, uid: u1}
                spec: {link: {role: %1$s, address: 'east:50051'}, %3$s}
                status:
                  link: {id: %2$s, role: %1$s, remoteCluster: east, lagSeconds: 30}
                  conditions:
                  - {type: Available, status: 'True'}
                  - {type: Linked, status: 'False', reason: Disconnected, message: no response}
                """.formatted(role, ID, moreSpec));
    }

    /** The ring without the link has epoch 5. One member is down and never adopts it. */
    private static String unlinked(int memberEpoch, String available) {
        return """
                ring: {epoch: 5}
                members: [{live: true, epoch: %d}, {live: false, epoch: 4}]
                conditions: [{type: Available, status: '%s'}]
                """.formatted(memberEpoch, available);
    }
}

package io.kvcluster.e2e.testbed;

import io.kvcluster.e2e.earlier.Release;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The chart and the images of an operator release.
 *
 * @param values further chart values, each as for {@code helm --set}
 */
public record Installation(Path chart, String operatorImage, String nodeImage, List<String> values) {
    public Installation {
        values = List.copyOf(values);
    }

    public static Installation current() {
        return new Installation(
                Settings.chart(),
                Settings.operatorImage(),
                Settings.nodeImage(),
                List.of(
                        "security.caRotationClientWait=" + Target.CA_ROTATION_CLIENT_WAIT.toSeconds() + "s",
                        // The scenarios that need authentication set it. helm-check covers the chart's default.
                        "security.defaultClientAuth=Disabled"));
    }

    /** Returns this release with a further chart value. */
    public Installation with(String value) {
        return new Installation(
                chart,
                operatorImage,
                nodeImage,
                Stream.concat(values.stream(), Stream.of(value)).toList());
    }

    /**
     * Returns the previous release. Requires {@link Ability#EARLIER_IMAGES}.
     *
     * @param directory receives the chart from the Git history
     */
    public static Installation earlier(Path directory) {
        String tag = Settings.text("earlierTag").orElseThrow();
        Path chart = directory.resolve("chart.tar");
        Hook.run(
                List.of("git", "-C", "..", "archive", "--output", chart.toString(), Release.PREVIOUS, "helm/kvcluster"),
                Map.of());
        Hook.run(List.of("tar", "-xf", chart.toString(), "-C", directory.toString()), Map.of());
        return new Installation(
                directory.resolve("helm/kvcluster"),
                tagged(Settings.operatorImage(), tag),
                tagged(Settings.nodeImage(), tag),
                List.of());
    }

    /** Returns this release with the node image of a build before the previous release. Requires {@link Ability#EARLIER_IMAGES}. */
    public Installation withUnsupportedNodes() {
        return new Installation(chart, operatorImage, tagged(nodeImage, "fe2e5f74"), values);
    }

    private static String tagged(String image, String tag) {
        return image.replaceFirst(":[^:/]*$", "") + ":" + tag;
    }
}

package io.kvcluster.e2e.testbed;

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
    private static final String EARLIER_COMMIT = "b0fcee6";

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
     * Returns release b0fcee6, which has no security features. Requires {@link Ability#EARLIER_IMAGES}.
     *
     * @param directory receives the chart from the Git history
     */
    public static Installation earlier(Path directory) {
        return release(EARLIER_COMMIT, Settings.text("earlierTag").orElseThrow(), directory);
    }

    /** Returns release 1c97c0a2, the first with links. Its images have that tag. Requires {@link Ability#EARLIER_IMAGES}. */
    public static Installation firstWithLinks(Path directory) {
        return release("1c97c0a2", "1c97c0a2", directory);
    }

    /** Returns release fe2e5f74, the last without spec.service. Its images have that tag. Requires {@link Ability#EARLIER_IMAGES}. */
    public static Installation lastWithoutServiceSettings(Path directory) {
        return release("fe2e5f74", "fe2e5f74", directory);
    }

    private static Installation release(String commit, String tag, Path directory) {
        Path chart = directory.resolve("chart.tar");
        Hook.run(
                List.of("git", "-C", "..", "archive", "--output", chart.toString(), commit, "helm/kvcluster"),
                Map.of());
        Hook.run(List.of("tar", "-xf", chart.toString(), "-C", directory.toString()), Map.of());
        return new Installation(
                directory.resolve("helm/kvcluster"),
                tagged(Settings.operatorImage(), tag),
                tagged(Settings.nodeImage(), tag),
                List.of());
    }

    /** Requires {@link Ability#EARLIER_IMAGES}. */
    public static String earlierNodeImage() {
        return tagged(Settings.nodeImage(), Settings.text("earlierTag").orElseThrow());
    }

    private static String tagged(String image, String tag) {
        return image.replaceFirst(":[^:/]*$", "") + ":" + tag;
    }
}

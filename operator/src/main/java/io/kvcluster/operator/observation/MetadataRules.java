package io.kvcluster.operator.observation;

import com.google.common.base.Ascii;
import io.kvcluster.operator.resources.Labels;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/** Validates the labels and annotations that a spec adds to objects, so that the API server rejects no write because of them. */
final class MetadataRules {
    private static final String NAME = "[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?";
    private static final Pattern KEY = Pattern.compile(
            "((?=[^/]{1,253}/)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?" + NAME);
    private static final Pattern LABEL_VALUE = Pattern.compile("(" + NAME + ")?");
    private static final String NAME_RULE =
            "at most 63 letters, digits, -, _ and ., with a letter or digit at both ends";

    private static final Pattern KUBERNETES_LABELS = Pattern.compile(
            "controller-revision-hash|(statefulset|apps)\\.kubernetes\\.io/.*|service\\.kubernetes\\.io/headless");
    private static final Pattern KUBERNETES_ANNOTATIONS = Pattern.compile(
            "(pv|volume|volume\\.beta)\\.kubernetes\\.io/.*|kubectl\\.kubernetes\\.io/(restartedAt|last-applied-configuration)");

    /** An object has 256 KiB for annotations, and those of the KvCluster hold up to two copies of the spec. */
    private static final int MAX_ANNOTATION_BYTES = 32 * 1024;

    private final SpecRules rules;

    MetadataRules(SpecRules rules) {
        this.rules = rules;
    }

    void check(String field, Map<String, String> labels, Map<String, String> annotations) {
        labels.forEach((key, value) -> {
            key(field + ".labels", key, KUBERNETES_LABELS.matcher(key).matches());
            rules.require(
                    LABEL_VALUE.matcher(value).matches(),
                    field + ".labels." + key + " is " + Ascii.truncate(value, 80, "...") + " but must have "
                            + NAME_RULE);
        });
        annotations
                .keySet()
                .forEach(key -> key(
                        field + ".annotations",
                        key,
                        KUBERNETES_ANNOTATIONS.matcher(key).matches()));
        int bytes = annotations.entrySet().stream()
                .mapToInt(entry -> (entry.getKey() + entry.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        rules.require(
                bytes <= MAX_ANNOTATION_BYTES,
                field + ".annotations has " + bytes + " bytes but may have at most " + MAX_ANNOTATION_BYTES);
    }

    private void key(String field, String key, boolean reserved) {
        String names = field + " names " + Ascii.truncate(key, 80, "...");
        rules.require(
                KEY.matcher(key).matches(),
                names + ", but a key must be an optional DNS name and slash, followed by " + NAME_RULE);
        rules.require(!reserved && !Labels.isOwn(key), names + ", which the operator or Kubernetes manages; remove it");
    }
}

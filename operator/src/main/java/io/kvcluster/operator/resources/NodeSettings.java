package io.kvcluster.operator.resources;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The {@code KV_} variables of the storage container: which of them a pod template may set, and with which values. */
final class NodeSettings {
    private static final String ORIGIN = "(\\*|https?://[^/\\s?#,]+)";

    private record Setting(String name, Predicate<String> accepts, String rule) {
        Setting(String name, Pattern values, String rule) {
            this(name, values.asMatchPredicate(), rule);
        }
    }

    private static final List<Setting> ALLOWED = List.of(
            new Setting(
                    "KV_ALLOWED_ORIGINS",
                    Pattern.compile("(?i)[,\\s]*(" + ORIGIN + "([,\\s]+|$))*"),
                    "*, or origins such as https://shop.example:8443, separated by commas"),
            new Setting("KV_BACKUP_MAX_HOLD_MILLIS", NodeSettings::isHold, "from 1000 to 2592000000 (30 days)"),
            new Setting(
                    "KV_LOG_LEVEL",
                    Pattern.compile("(?i)TRACE|DEBUG|INFO|WARN|ERROR"),
                    "TRACE, DEBUG, INFO, WARN or ERROR"),
            new Setting("KV_RESOLVER_DIR", Pattern.compile("/.*"), "an absolute path"),
            new Setting(
                    "KV_ALLOWED_HOSTS",
                    Pattern.compile("(?i)[,\\s]*((\\*|\\w([-\\w.]*\\w)?)([,\\s]+|$))*"),
                    "*, or names without a port such as kv.example, separated by commas"));

    /** The operator relies on the defaults of these variables. A node treats an empty value as unset. */
    private static final List<String> PINNED =
            List.of("KV_EXPERIMENT_FILE", "KV_CLIENT_PORT", "KV_PEER_PORT", "KV_HTTP_PORT", "KV_RESP_PORT");

    private NodeSettings() {}

    /** Why a pod template must not set this variable; empty if it may. Values from other objects are validated by the node. */
    static Optional<String> problem(EnvVar variable) {
        String name = variable.getName();
        if (name == null || !name.startsWith("KV_")) {
            return Optional.empty();
        }
        Optional<Setting> setting =
                ALLOWED.stream().filter(each -> each.name().equals(name)).findFirst();
        if (setting.isEmpty()) {
            return Optional.of("names " + name + ", but KV_* variables are reserved for the operator, except "
                    + ALLOWED.stream().map(Setting::name).collect(Collectors.joining(", ")));
        }
        String value = variable.getValue();
        return setting.filter(each -> value != null
                        && !value.contains("$(")
                        && !each.accepts().test(value))
                .map(each -> "sets " + name + " to \"" + value + "\", but it must be " + each.rule());
    }

    private static boolean isHold(String millis) {
        return millis.matches("[1-9][0-9]{3,9}")
                && Long.parseLong(millis) <= Duration.ofDays(30).toMillis();
    }

    /** Keeps {@code envFrom} from setting reserved variables: {@code env} takes precedence over it. */
    static void pin(Container container) {
        if (!container.getEnvFrom().isEmpty()) {
            List<EnvVar> environment = new ArrayList<>(container.getEnv());
            PINNED.stream()
                    .filter(name -> container.getEnv().stream().noneMatch(set -> name.equals(set.getName())))
                    .forEach(name -> environment.add(new EnvVar(name, "", null)));
            container.setEnv(environment);
        }
    }
}

package io.kvcluster.node.config;

import io.kvcluster.ring.change.StandaloneRing;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.MountedFiles;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings of a node that runs without an operator, as a ring of one member (ADR 66).
 *
 * @param token what every caller must present; empty if the user has chosen to admit anonymous callers
 */
public record StandaloneConfig(Optional<Token> token) {
    private static final String TOKEN = "KV_TOKEN";
    private static final String TOKEN_FILE = "KV_TOKEN_FILE";
    private static final String ANONYMOUS = "KV_ALLOW_ANONYMOUS";

    /** The image overrides the address and the directory. {@code docker stop} kills the node after 10 s. */
    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("KV_CLUSTER", StandaloneRing.NAME),
            Map.entry("KV_NODE_NAME", StandaloneRing.NAME),
            Map.entry("KV_ADDRESS", StandaloneRing.ADDRESS),
            Map.entry("KV_BIND_ADDRESS", "127.0.0.1"),
            Map.entry("KV_DATA_DIR", "kvcluster-data"),
            Map.entry("KV_PARTITIONS", "8"),
            Map.entry("KV_WARM_UP_SECONDS", "0"),
            Map.entry("KV_SHUTDOWN_GRACE_MILLIS", "3000"),
            Map.entry("KV_RESP_PORT", "6379"),
            Map.entry("KV_RESP_SCRIPTS", "true"),
            Map.entry("KV_RESP_ALLOW_FLUSH_ALL", "true"));

    private static final List<String> ONLY_FOR_MEMBERS = List.of(
            "KV_NODE_NAME",
            "KV_ADDRESS",
            "KV_RING_FILE",
            "KV_SECURITY_DIR",
            "KV_BACKUP_DIR",
            "KV_BACKUP_S3_BUCKET",
            "KV_RESTORE_DIR",
            "KV_RESTORE_S3_BUCKET");

    /** Empty for a member of a cluster. Otherwise it also changes the defaults of the other variables. */
    static Optional<StandaloneConfig> read(Variables read) {
        if (read.isSet("KV_CLUSTER")) {
            rejectIgnoredToken(read);
            return Optional.empty();
        }
        ONLY_FOR_MEMBERS.stream()
                .filter(read::isSet)
                .forEach(
                        variable -> read.reject(
                                variable,
                                "it is only for a member of a KvCluster, and this node is standalone because KV_CLUSTER is not set"));
        read.useDefaults(DEFAULTS);
        return Optional.of(new StandaloneConfig(readToken(read)));
    }

    /** The user would believe that the node is protected. A pod of the operator may get the variable from a shared envFrom. */
    private static void rejectIgnoredToken(Variables read) {
        if (!read.isSet("KV_RING_FILE") && (read.isSet(TOKEN) || read.isSet(TOKEN_FILE))) {
            read.reject(
                    "KV_CLUSTER",
                    "it must be unset, because only a standalone node accepts " + TOKEN + " and " + TOKEN_FILE);
        }
    }

    private static Optional<Token> readToken(Variables read) {
        boolean anonymous = read.flag(ANONYMOUS, false);
        List<String> chosen = Stream.of(TOKEN, TOKEN_FILE, ANONYMOUS)
                .filter(variable -> variable.equals(ANONYMOUS) ? anonymous : read.isSet(variable))
                .toList();
        if (chosen.isEmpty()) {
            read.problems()
                    .add("A standalone node needs a token, or an explicit choice to be open. Set " + TOKEN
                            + " to a secret that clients must send, or " + TOKEN_FILE + " to a file with it. Set "
                            + ANONYMOUS
                            + "=true instead to let anyone who can reach its ports read and change all data.");
        } else if (chosen.size() > 1) {
            read.problems().add(String.join(" and ", chosen) + " are set: only one of them is allowed");
        } else if (!anonymous) {
            return parse(read, chosen.getFirst());
        }
        return Optional.empty();
    }

    private static Optional<Token> parse(Variables read, String variable) {
        String value = read.text(variable, "");
        try {
            Token token = Token.parse(
                    "it",
                    variable.equals(TOKEN) ? value : contentOf(Path.of(value).toAbsolutePath()));
            if (token.isJwt()) {
                read.rejectUnquoted(variable, "it must not be a JSON Web Token");
            }
            return Optional.of(token);
        } catch (InvalidSecurityFileException invalid) {
            read.rejectUnquoted(variable, String.valueOf(invalid.getMessage()));
        } catch (IOException unreadable) {
            read.reject(variable, "it must name a readable file: " + unreadable.getMessage());
        }
        return Optional.empty();
    }

    private static String contentOf(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        String content = MountedFiles.read(file.resolveSibling(".").normalize(), List.of(name))
                .get(name);
        if (content == null) {
            throw new IOException(file + " does not exist");
        }
        return content;
    }
}

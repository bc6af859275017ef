package io.kvcluster.client.cli.link;

import java.util.Locale;

/** A cluster's role in a link, and the command that removes the link there. */
enum Side {
    PRIMARY("Primary", "unlink"),
    SECONDARY("Secondary", "promote");

    private final String role;
    private final String command;

    Side(String role, String command) {
        this.role = role;
        this.command = command;
    }

    /** The value of {@code spec.link.role}. */
    String role() {
        return role;
    }

    String command() {
        return command;
    }

    Side other() {
        return this == PRIMARY ? SECONDARY : PRIMARY;
    }

    String noun() {
        return role.toLowerCase(Locale.ROOT);
    }
}

package io.kvcluster.client.cli.security;

import picocli.CommandLine.Command;

/** {@code kv token}. */
@Command(
        name = "token",
        mixinStandardHelpOptions = true,
        description = "Create an API token, or hash one for an access rule.",
        subcommands = {NewTokenCommand.class, HashTokenCommand.class})
public final class TokenCommand {}

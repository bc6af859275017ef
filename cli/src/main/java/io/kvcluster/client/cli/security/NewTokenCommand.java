package io.kvcluster.client.cli.security;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.CredentialDirectory;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv token new}. */
@Command(
        name = "new",
        mixinStandardHelpOptions = true,
        description = {
            "Create a random API token, and print it with an access rule.",
            "The command contacts no cluster. The token works when its hash is in spec.security.access. The cluster stores only the hash, so a lost token cannot be recovered."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class NewTokenCommand implements Callable<Integer> {
    private static final Pattern USER = Pattern.compile("[A-Za-z0-9][-A-Za-z0-9_.@]{0,62}");

    @Mixin
    private Output output;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            defaultValue = "app",
            description = "The user's name in the printed rule. Default: ${DEFAULT-VALUE}.")
    private String user;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Write the token to DIR/token with mode 0600 instead of printing it.")
    private @Nullable Path directory;

    @Option(names = "--force", description = "Replace a token or client certificate in the directory.")
    private boolean force;

    @Override
    public Integer call() throws IOException {
        if (!USER.matcher(user).matches() || user.equals("admin")) {
            throw new IllegalArgumentException(
                    "--user is '" + user
                            + "', but must have at most 63 letters, digits or characters of -_.@, must start with a letter or digit, and must not be admin");
        }
        Token token = Token.generate();
        ObjectNode json = Output.object();
        String line;
        if (directory == null) {
            json.put("token", token.reveal());
            line = "Token: " + token.reveal();
        } else {
            new CredentialDirectory(directory).writeWithIdentity(Map.of(Credentials.TOKEN, token.reveal()), force);
            json.put("file", directory.resolve(Credentials.TOKEN).toString());
            line = "Wrote the token to " + directory.resolve(Credentials.TOKEN);
        }
        output.result(json.put("tokenSha256", token.sha256()), out -> {
            out.println(line);
            out.println();
            out.println("Add this rule to spec.security.access, with the permissions that the user needs:");
            out.println("- user: \"" + user + "\"");
            out.println("  tokenSha256: [\"" + token.sha256() + "\"]");
            out.println("  allow: [Read, Write]");
            out.println("  prefixes: [\"" + user + "/\"] # or allKeys: true");
        });
        return ExitCode.OK;
    }
}

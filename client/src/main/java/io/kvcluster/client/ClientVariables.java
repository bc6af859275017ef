package io.kvcluster.client;

import io.kvcluster.security.Credentials;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the variables of {@link KvClientConfig#fromEnvironment()}. */
record ClientVariables(Function<String, @Nullable String> values) {
    private static final String SERVER = "KV_SERVER";
    private static final String CREDENTIALS = "KV_CREDENTIALS";
    private static final String TOKEN = "KV_PLAINTEXT_TOKEN";

    KvClientConfig config() {
        Optional<Path> directory = get(CREDENTIALS).map(text -> Credentials.directory(CREDENTIALS, text));
        Optional<String> token = get(TOKEN);
        if (directory.isPresent() && token.isPresent()) {
            throw new IllegalArgumentException(
                    CREDENTIALS + " and " + TOKEN + " are both set, but a client has one identity; unset one of them");
        }
        KvClientConfig config =
                KvClientConfig.of(get(SERVER).map(ClientVariables::addresses).orElseGet(() -> new Address[] {
                    directory
                            .flatMap(Address::inCredentials)
                            .orElse(new Address("localhost", KvClientConfig.DEFAULT_PORT))
                }));
        return directory
                .map(config::withCredentials)
                .or(() -> token.map(config::withPlaintextToken))
                .orElse(config);
    }

    private Optional<String> get(String name) {
        return Optional.ofNullable(values.apply(name)).filter(value -> !value.isBlank());
    }

    private static Address[] addresses(String list) {
        try {
            return Stream.of(list.split(",", -1))
                    .map(address -> Address.parse(address.strip(), KvClientConfig.DEFAULT_PORT))
                    .toArray(Address[]::new);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(SERVER + " is invalid: " + e.getMessage(), e);
        }
    }
}

package io.kvcluster.client.cli.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.security.CredentialText;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** Reads credentials from a Kubernetes object. */
public final class CredentialObjects {
    private CredentialObjects() {}

    /** @param object a Secret or a ConfigMap whose keys are the files of a credentials directory */
    public static Credentials parse(JsonNode object) throws IOException {
        String kind = object.path("kind").asText("Secret");
        Map<String, String> files = new HashMap<>();
        try {
            for (String name : Credentials.FILES) {
                JsonNode content = object.path("data").path(name);
                if (content.isTextual()) {
                    files.put(name, kind.equals("Secret") ? decode(name, content.asText()) : content.asText());
                }
            }
            return Credentials.parse(files);
        } catch (InvalidSecurityFileException e) {
            throw new IOException(
                    "cannot use " + kind + " " + object.at("/metadata/name").asText() + ": " + e.getMessage(), e);
        }
    }

    private static String decode(String name, String base64) throws InvalidSecurityFileException {
        try {
            return CredentialText.decode(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException _) {
            throw new InvalidSecurityFileException(name, "is not base64");
        }
    }
}

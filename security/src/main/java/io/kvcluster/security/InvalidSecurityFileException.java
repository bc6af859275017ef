package io.kvcluster.security;

/** A certificate, key, token or settings file is unusable. The message names the file and the rule. */
public final class InvalidSecurityFileException extends Exception {
    public InvalidSecurityFileException(String file, String problem) {
        super(file + " " + problem);
    }
}

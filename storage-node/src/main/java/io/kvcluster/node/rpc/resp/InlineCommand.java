package io.kvcluster.node.rpc.resp;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Splits a command that was typed as one line, by the quoting rules of redis-cli. */
final class InlineCommand {
    private static final String ESCAPES = "nrtba";
    private static final String ESCAPED = "\n\r\t\b\007";

    /** A web page can choose the method of a request to its own origin, and DEL or SET would run before Host arrives. */
    private static final Pattern HTTP_REQUEST_LINE = Pattern.compile("\\S+ /\\S* HTTP/1\\.[01]\r");

    private final String line;
    private int at;

    private InlineCommand(String line) {
        this.line = line;
    }

    /** @param line each character stands for one byte */
    static List<byte[]> split(String line) throws RequestParser.Malformed {
        if (HTTP_REQUEST_LINE.matcher(line).matches()) {
            throw new RequestParser.Malformed("this port serves the Redis protocol, not HTTP");
        }
        InlineCommand reader = new InlineCommand(line);
        List<byte[]> arguments = new ArrayList<>();
        while (reader.at < line.length()) {
            if (reader.isAtEndOfArgument()) {
                reader.at++;
            } else {
                arguments.add(reader.argument());
            }
        }
        return arguments;
    }

    private boolean isAtEndOfArgument() {
        return at == line.length() || " \t\r\013\f".indexOf(line.charAt(at)) >= 0;
    }

    private byte[] argument() throws RequestParser.Malformed {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (!isAtEndOfArgument()) {
            char next = line.charAt(at++);
            if (next == '"' || next == '\'') {
                readQuoted(next, out);
            } else {
                out.write(next);
            }
        }
        return out.toByteArray();
    }

    private void readQuoted(char quote, ByteArrayOutputStream out) throws RequestParser.Malformed {
        while (at < line.length() && line.charAt(at) != quote) {
            char next = line.charAt(at++);
            boolean escapes = next == '\\' && at < line.length() && (quote == '"' || line.charAt(at) == quote);
            out.write(escapes ? escape() : next);
        }
        if (at++ == line.length() || !isAtEndOfArgument()) {
            throw new RequestParser.Malformed("unbalanced quotes in request");
        }
    }

    private int escape() {
        char code = line.charAt(at++);
        if (code == 'x'
                && at + 1 < line.length()
                && HexFormat.isHexDigit(line.charAt(at))
                && HexFormat.isHexDigit(line.charAt(at + 1))) {
            at += 2;
            return HexFormat.fromHexDigits(line, at - 2, at);
        }
        return ESCAPES.indexOf(code) < 0 ? code : ESCAPED.charAt(ESCAPES.indexOf(code));
    }
}

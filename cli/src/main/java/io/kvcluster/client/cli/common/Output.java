package io.kvcluster.client.cli.common;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvcluster.client.records.Escapes;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code --output} option, and the streams to which a command prints. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Output {
    public static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .build();

    enum Format {
        TABLE,
        JSON,
        YAML
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORM",
            defaultValue = "table",
            description = "Output format: table, json or yaml. Default: ${DEFAULT-VALUE}.")
    private Format format;

    public static ObjectNode object() {
        return JSON.createObjectNode();
    }

    public boolean isHumanReadable() {
        return format == Format.TABLE;
    }

    /**
     * Prints a command's result in the selected format.
     *
     * @param json the result for JSON and YAML output
     * @param printText prints the result for table output
     */
    public void result(JsonNode json, Consumer<PrintWriter> printText) {
        PrintWriter out = out();
        addVersionStrings(json);
        try {
            switch (format) {
                case TABLE -> printText.accept(out);
                case JSON -> out.println(Escapes.document(JSON.writeValueAsString(json)));
                case YAML -> out.print(Escapes.document(YAML.writeValueAsString(json)));
            }
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("failed to serialize the result", e);
        }
        out.flush();
    }

    /** Prints one of a stream of results: a line of JSON, or a YAML document. */
    public void record(JsonNode json) {
        addVersionStrings(json);
        try {
            out().print(Escapes.document(
                    format == Format.YAML ? "---\n" + YAML.writeValueAsString(json) : json + "\n"));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("failed to serialize the result", e);
        }
    }

    /** Returns a writer for a JSON or YAML result with a long list in this field. */
    public ListOutput list(String field) {
        return new ListOutput(format == Format.YAML ? YAML : JSON, out(), field);
    }

    /** Versions exceed 2^53, so jq and JavaScript round them as numbers. */
    static void addVersionStrings(JsonNode node) {
        node.forEach(Output::addVersionStrings);
        if (node instanceof ObjectNode object && object.path("version").isIntegralNumber()) {
            object.put(
                    "versionString",
                    Long.toUnsignedString(object.path("version").longValue()));
        }
    }

    /** Returns standard output for a raw value, or empty if it is a terminal or the format is JSON or YAML. */
    public Optional<OutputStream> bytes() {
        return isHumanReadable() && spec.root().userObject() instanceof BinaryOutput main
                ? main.bytes()
                : Optional.empty();
    }

    /** Returns standard output as a byte stream, regardless of the output format. */
    public OutputStream stream() {
        return spec.root().userObject() instanceof BinaryOutput main
                ? main.bytes().orElse(System.out)
                : System.out;
    }

    /** Prints a hint to standard error, unless the format is JSON or YAML. */
    public void hint(String text) {
        if (isHumanReadable()) {
            err().println(text);
        }
    }

    public void error(String text) {
        err().println("kv: " + text);
    }

    public PrintWriter out() {
        return spec.commandLine().getOut();
    }

    public PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Returns the ANSI mode, which enables colours only on a terminal. */
    public picocli.CommandLine.Help.Ansi ansi() {
        return spec.commandLine().getColorScheme().ansi();
    }
}

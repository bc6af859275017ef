package io.kvcluster.local.cli;

import io.kvcluster.ring.DurationText;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a duration, or a number of seconds. */
final class WaitConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return text.matches("[-+]?[0-9]{1,10}")
                ? Duration.ofSeconds(Long.parseLong(text))
                : DurationText.parse(text)
                        .orElseThrow(() -> new TypeConversionException("'" + text + "' is not " + DurationText.FORM));
    }
}

package io.kvcluster.node.rpc.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A minimal parser for the Accept header (RFC 9110, 12.5.1). Malformed media ranges are ignored. */
record AcceptHeader(List<Range> ranges) {
    record Range(String type, String subtype, double quality) {
        /** Returns 2 for an exact match, 1 for a subtype wildcard, 0 for a full wildcard and -1 for no match. */
        int specificity(String otherType, String otherSubtype) {
            if (type.equals("*")) {
                return subtype.equals("*") ? 0 : -1;
            }
            if (!type.equals(otherType)) {
                return -1;
            }
            return subtype.equals("*") ? 1 : subtype.equals(otherSubtype) ? 2 : -1;
        }
    }

    static AcceptHeader parse(String header) {
        List<Range> ranges = new ArrayList<>();
        for (String part : header.toLowerCase(Locale.ROOT).split(",", 64)) {
            String[] pieces = part.split(";", 16);
            String[] type = pieces[0].strip().split("/", 3);
            if (type.length == 2 && !type[0].isEmpty() && !type[1].isEmpty()) {
                ranges.add(new Range(type[0], type[1], quality(pieces)));
            }
        }
        return new AcceptHeader(List.copyOf(ranges));
    }

    /** Returns the quality (0 to 1) of the most specific matching range; 0 means not acceptable. */
    double quality(String type, String subtype) {
        int best = -1;
        double quality = 0;
        for (Range range : ranges) {
            int fit = range.specificity(type, subtype);
            if (fit > best) {
                best = fit;
                quality = range.quality();
            }
        }
        return quality;
    }

    /** Returns true if the type is acceptable and listed by name, not only by a wildcard. */
    boolean names(String type, String subtype) {
        return ranges.stream().anyMatch(range -> range.specificity(type, subtype) == 2 && range.quality() > 0);
    }

    private static double quality(String[] pieces) {
        for (int i = 1; i < pieces.length; i++) {
            String parameter = pieces[i].strip();
            if (parameter.matches("q=(0(\\.\\d{0,3})?|1(\\.0{0,3})?)")) {
                return Double.parseDouble(parameter.substring(2));
            }
        }
        return 1;
    }
}

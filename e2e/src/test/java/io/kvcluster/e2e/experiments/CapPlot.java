package io.kvcluster.e2e.experiments;

import java.util.List;
import java.util.Locale;

/** Plots the responses over time, with a row for each request type and side, and a mark for each request. */
final class CapPlot {
    private static final int WIDTH = 960;
    private static final int LEFT = 250;
    private static final int RIGHT = WIDTH - 20;
    private static final int TOP = 74;
    private static final int ROW = 17;
    private static final int TITLE = 26;
    private static final String STYLE = """
            <style>
            .cap{--ink:#1f2933;--soft:#6b7785;--grid:#e4e8ec;--paper:#fff;--cut:#f4e7df;font:12px system-ui,sans-serif}
            @media (prefers-color-scheme:dark){.cap{--ink:#e6e9ec;--soft:#9aa5b1;--grid:#323a43;--paper:#1b2127;--cut:#33261f}}
            .cap .paper{fill:var(--paper)} .cap text{fill:var(--soft)} .cap .title{fill:var(--ink);font-weight:600}
            .cap .cut{fill:var(--cut)} .cap .grid{stroke:var(--grid)}
            </style>
            """;

    private final StringBuilder svg = new StringBuilder();
    private final List<CapResult> results;
    private final double from;
    private final double to;

    private CapPlot(List<CapResult> results) {
        this.results = results;
        this.from = results.stream()
                .flatMap(way -> way.samples().stream())
                .mapToDouble(RequestSample::seconds)
                .min()
                .orElse(0);
        this.to = results.stream()
                .flatMap(way -> way.samples().stream())
                .mapToDouble(RequestSample::seconds)
                .max()
                .orElse(1);
    }

    static String of(List<CapResult> ways) {
        return new CapPlot(ways).draw();
    }

    private String draw() {
        int height = TOP + results.size() * (TITLE + 4 * ROW + 8) + 34;
        add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"cap\" role=\"img\" viewBox=\"0 0 %d %d\" width=\"%d\" height=\"%d\">",
                WIDTH, height, WIDTH, height);
        svg.append("<title>Responses while one of three nodes is isolated</title>\n")
                .append(STYLE);
        add("<rect class=\"paper\" width=\"%d\" height=\"%d\" rx=\"8\"/>", WIDTH, height);
        add(
                "<text class=\"title\" x=\"16\" y=\"26\" font-size=\"15\">Responses while one of three nodes is isolated</text>");
        int x = 16;
        for (RequestSample.RequestResult answer : RequestSample.RequestResult.values()) {
            add("<rect x=\"%d\" y=\"40\" width=\"10\" height=\"10\" rx=\"2\" fill=\"%s\"/>", x, answer.colour);
            add("<text x=\"%d\" y=\"49\">%s</text>", x + 15, answer.label);
            x += 40 + answer.label.length() * 7;
        }
        int y = TOP;
        for (CapResult way : results) {
            double cutEnd = Math.min(way.partitionSeconds(), to);
            add(
                    "<rect class=\"cut\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>",
                    pixel(0), y + TITLE - 6, pixel(cutEnd) - pixel(0), 4 * ROW + 4);
            add("<text class=\"title\" x=\"16\" y=\"%d\">%s</text>", y + 14, way.name());
            y += TITLE;
            for (RequestSample.Side side : RequestSample.Side.values()) {
                for (boolean write : new boolean[] {true, false}) {
                    row(way, side, write, y);
                    y += ROW;
                }
            }
            y += 8;
        }
        for (int second = (int) Math.ceil(from); second <= to; second++) {
            add("<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%d</text>", pixel(second), height - 22, second);
        }
        add(
                "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">seconds since the partition began</text>",
                (LEFT + RIGHT) / 2, height - 6);
        return svg.append("</svg>\n").toString();
    }

    private void row(CapResult way, RequestSample.Side side, boolean write, int y) {
        add("<text x=\"28\" y=\"%d\">%s, %s</text>", y + 9, write ? "writes" : "reads", side.label);
        for (RequestSample one : way.samples()) {
            if (one.side() == side && one.write() == write) {
                add(
                        "<rect x=\"%.1f\" y=\"%d\" width=\"3\" height=\"11\" rx=\"1\" fill=\"%s\"/>",
                        pixel(one.seconds()), y, one.answer().colour);
            }
        }
    }

    private double pixel(double seconds) {
        return LEFT + (seconds - from) / (to - from) * (RIGHT - LEFT);
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}

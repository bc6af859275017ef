package io.kvcluster.client.plot;

import java.util.List;

/**
 * Rows of intervals on a shared x axis.
 *
 * @param kinds the names of the colours
 */
public record LaneChart(String title, String xLabel, double from, double to, List<String> kinds, List<Lane> lanes) {
    private static final int ROW = 30;

    /** A labelled row. */
    public record Lane(String name, List<Mark> marks) {}

    /** @param kind an index into the chart's kinds */
    public record Mark(double from, double to, int kind) {}

    /** @param above charts with the same x range, which are drawn between the legend and the lanes */
    public String svg(LineChart... above) {
        int top = (int) Canvas.TOP + above.length * Canvas.HEIGHT;
        int bottom = top + lanes.size() * ROW;
        Canvas canvas = new Canvas(title, bottom + 52);
        canvas.legend(kinds);
        for (int i = 0; i < above.length; i++) {
            canvas.add("<g transform=\"translate(0 %.0f)\">%s</g>", Canvas.TOP + i * Canvas.HEIGHT, above[i].svg());
        }
        Scale x = Scale.linear(from, to, false, Canvas.LEFT + 8, Canvas.RIGHT - 8);
        for (double tick : x.ticks()) {
            canvas.add("<path class=\"grid\" d=\"M%.1f %dV%d\"/>", x.pixel(tick), top, bottom);
            canvas.add(
                    "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s</text>",
                    x.pixel(tick), bottom + 19, Scale.label(tick));
        }
        canvas.add(
                "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">%s</text>",
                Canvas.WIDTH / 2, bottom + 40, Canvas.escape(xLabel));
        for (int i = 0; i < lanes.size(); i++) {
            int y = top + i * ROW;
            canvas.add(
                    "<text class=\"name\" x=\"16\" y=\"%d\">%s</text>",
                    y + 12, Canvas.escape(lanes.get(i).name()));
            for (Mark mark : lanes.get(i).marks()) {
                double left = x.pixel(mark.from());
                canvas.add(
                        "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"10\" fill=\"%s\"/>",
                        left, y + 16, Math.max(2, x.pixel(mark.to()) - left), Canvas.colour(mark.kind()));
            }
        }
        return canvas.end();
    }
}

package io.kvcluster.client.plot;

import static com.google.common.html.HtmlEscapers.htmlEscaper;

import java.util.List;
import java.util.Locale;

/** Builds a self-contained HTML page with light and dark themes. */
public final class HtmlPage {
    private static final String STYLE = """
            :root{color-scheme:light dark;--ink:#1f2933;--soft:#6b7785;--line:#dde2e7;--paper:#fff;--back:#f3f5f7;--warn:#a8480a}
            @media (prefers-color-scheme:dark){:root{--ink:#e6e9ec;--soft:#9aa5b1;--line:#323a43;--paper:#1b2127;--back:#12161a;--warn:#f0a35e}}
            *{box-sizing:border-box} body{margin:0;background:var(--back);color:var(--ink);font:15px/1.5 system-ui,sans-serif}
            main{max-width:1500px;margin:0 auto;padding:28px 24px 60px} h1{font-size:24px;margin:0 0 4px} h2{font-size:18px;margin:36px 0 12px}
            p{margin:4px 0} .soft,dt{color:var(--soft)} code{font:13px ui-monospace,monospace}
            .command{display:block;background:var(--paper);border:1px solid var(--line);border-radius:8px;padding:10px 14px;margin:14px 0;overflow-wrap:anywhere}
            .tiles{display:flex;flex-wrap:wrap;gap:12px;margin:18px 0} .tile{background:var(--paper);border:1px solid var(--line);border-radius:8px;padding:10px 18px;min-width:130px}
            .tile b{display:block;font-size:22px;font-variant-numeric:tabular-nums} .tile span{color:var(--soft);font-size:13px}
            .scroll{overflow-x:auto;background:var(--paper);border:1px solid var(--line);border-radius:8px}
            table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums} th,td{padding:7px 14px;text-align:right;white-space:nowrap}
            th{color:var(--soft);font-weight:500;font-size:13px} th:first-child,td:first-child{text-align:left} tr+tr td{border-top:1px solid var(--line)}
            .plots{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,560px),1fr));gap:16px;margin-top:16px}
            .plots svg{width:100%;height:auto;border:1px solid var(--line);border-radius:8px} .warn{color:var(--warn);font-weight:600}
            details{margin-top:12px} summary{cursor:pointer;color:var(--soft)} pre{overflow-x:auto;background:var(--paper);border:1px solid var(--line);border-radius:8px;padding:12px;font-size:12px}
            """;

    private final StringBuilder html = new StringBuilder();

    public HtmlPage(String title) {
        html.append("<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>")
                .append(htmlEscaper().escape(title))
                .append("</title><meta name=\"viewport\" content=\"width=device-width,initial-scale=1\"><style>\n")
                .append(STYLE)
                .append("</style></head><body><main>\n");
    }

    /** Appends markup without escaping it. */
    public HtmlPage raw(String markup) {
        html.append(markup);
        return this;
    }

    /** Appends formatted markup. The values are HTML-escaped. */
    public HtmlPage add(String format, Object... values) {
        Object[] safe = new Object[values.length];
        for (int i = 0; i < values.length; i++) {
            safe[i] = values[i] instanceof Number ? values[i] : htmlEscaper().escape(String.valueOf(values[i]));
        }
        html.append(String.format(Locale.ROOT, format, safe)).append('\n');
        return this;
    }

    /** Appends a labelled figure. Call it inside a {@code <div class="tiles">} element. */
    public HtmlPage tile(String figure, String name) {
        return add("<div class=\"tile\"><b>%s</b><span>%s</span></div>", figure, name);
    }

    public HtmlPage plots(List<String> svgs) {
        html.append("<div class=\"plots\">\n");
        svgs.forEach(html::append);
        html.append("</div>\n");
        return this;
    }

    public String end() {
        return html + "</main></body></html>\n";
    }
}

/**
 * Line and bar charts as SVG text, and a self-contained HTML page for reports. Charts are immutable; the builders are
 * not thread-safe.
 *
 * <p>Charting libraries are avoided because they render through AWT. AWT converts text to outlines (about 200 KB per
 * chart), needs installed fonts, takes seconds to start, and cannot follow the reader's dark theme.
 */
@NullMarked
package io.kvcluster.client.plot;

import org.jspecify.annotations.NullMarked;

/** The experiments of {@code make sweep} and {@code make cap}. They inject faults in local mode and write results pages with plots. */
@NullMarked
package io.kvcluster.e2e.experiments;

import org.jspecify.annotations.NullMarked;

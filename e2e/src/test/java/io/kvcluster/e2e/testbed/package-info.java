/** The targets on which scenarios run, and fault injection for each. A target declares its abilities, and a scenario is tagged with those it needs. */
@NullMarked
package io.kvcluster.e2e.testbed;

import org.jspecify.annotations.NullMarked;

/** Gives each of the project's parsers damaged input, without a node. The tests lie here so that they share one {@code Mutator}. */
@NullMarked
package akkord.system.mutation;

import org.jspecify.annotations.NullMarked;

/** The schema registry's actor: the shell that persists the decisions of {@link akkord.actors.schema.core}. */
@NullMarked
package akkord.actors.schema;

import org.jspecify.annotations.NullMarked;

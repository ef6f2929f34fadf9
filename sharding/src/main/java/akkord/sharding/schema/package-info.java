/** Runs the schema registry on the controller's node, and gives every node access to it. */
@NullMarked
package akkord.sharding.schema;

import org.jspecify.annotations.NullMarked;

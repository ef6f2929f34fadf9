/** {@code akkord query}: has the nodes look for records, and prints them in the formats of {@code consume}. */
@NullMarked
package akkord.sharding.cli.query;

import org.jspecify.annotations.NullMarked;

/** The messages and the access interface of the cluster's controller. */
@NullMarked
package akkord.protocol.controller;

import org.jspecify.annotations.NullMarked;

package akkord.protocol.services.node;

import akkord.protocol.services.access.GuardedServices.Service;
import akkord.protocol.services.rights.MethodRow;
import java.util.List;

/** The gRPC services that one module brings, with their rights. A method without a row of rights is refused. */
public interface ServiceModule {

    List<Service<?>> services();

    List<MethodRow> rights();
}

package akkord.protocol.services.access;

import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.listener.ListenerSecurity;

/** Authentication, ACLs and quotas of the doors that use the services. The listener is that of the gRPC port; other ports may have their own. */
public record DoorSecurity(ListenerSecurity listener, Authorizer authorizer, QuotaLedger quotas) {
    public static final DoorSecurity OPEN = new DoorSecurity(ListenerSecurity.OPEN, Authorizer.NONE, QuotaLedger.NONE);
}

/**
 * A local address that always refuses connections. Port 9 belongs to an obsolete service and only root may bind it, whereas a port that was
 * free a moment ago may be taken by now.
 */
export const CLOSED_URL = 'http://127.0.0.1:9';

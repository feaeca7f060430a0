/** The Worker that analyses an incident's logs. It exposes `IncidentAnalyzer`; terminating it cancels the work. */

import { expose } from 'comlink';
import { IncidentHost } from './incidentHost.ts';

expose(new IncidentHost());

export const faultsText = (count: number): string => `${count} ${count === 1 ? 'fault' : 'faults'}`;

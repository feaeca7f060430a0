export const KAFKA_POM: string;
export const SOLR_POM: string;
export function zooKeeperPom(version: '3.10.0' | '3.9.6'): string;
export function jarFolder(pom: string): string;
export function downloadJars(pom: string): string | undefined;

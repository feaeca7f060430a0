export const ZOOKEEPER_POM: string;
export const KAFKA_POM: string;
export const SOLR_POM: string;
export function jarFolder(pom: string): string;
export function downloadJars(pom: string): string | undefined;

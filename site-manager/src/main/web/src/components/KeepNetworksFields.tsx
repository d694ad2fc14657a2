import { CheckField, ListField } from './fields';

/** The fields that TestFailovers, RecoveryRuns and test schedules have in common. */
export interface KeepNetworks {
  keepNetworks?: boolean;
  probeAddresses?: string[];
}

interface Props {
  value: KeepNetworks;
  onChange: (value: KeepNetworks) => void;
  hasProbes?: boolean;
}

const WITH_PREFIX = /^[\da-f.:]+\/\d{1,3}$/i;

export function KeepNetworksFields({ value: { keepNetworks, probeAddresses }, onChange, hasProbes }: Props) {
  return (
    <>
      <CheckField
        label="Keep networks and addresses"
        help="The test VMs keep their interfaces, MAC addresses and static IP addresses, on isolated networks without DHCP or a gateway. Requires Multus."
        value={!!keepNetworks}
        onChange={(isOn) => onChange({ keepNetworks: isOn || undefined, probeAddresses: undefined })}
      />
      {keepNetworks && (hasProbes || probeAddresses) && (
        <ListField
          label="Addresses for probes"
          placeholder="10.1.0.250/24"
          help="One free address with its prefix length for each subnet that has a probed VM, separated by commas."
          error={
            probeAddresses?.some((address) => !WITH_PREFIX.test(address))
              ? 'Write each address with its prefix length, such as 10.1.0.250/24.'
              : undefined
          }
          value={probeAddresses ?? []}
          onChange={(all) => onChange({ keepNetworks, probeAddresses: all.length > 0 ? all : undefined })}
        />
      )}
    </>
  );
}

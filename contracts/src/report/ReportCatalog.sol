// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {INetworkReports} from "../interfaces/INetworkReports.sol";
import {CodeBlob} from "../libraries/CodeBlob.sol";
import {ReportFeed} from "./ReportFeed.sol";
import {Clones} from "@openzeppelin/contracts/proxy/Clones.sol";

uint256 constant FEEDS_MAX = 255;

/// @title The device classes and the feeds of NetworkReports. Both lists only grow.
abstract contract ReportCatalog is INetworkReports {
    struct StoredFeed {
        string name;
        uint8 decimals;
        address adapter;
    }

    struct ClassVersion {
        string name;
        uint64 fromHour;
        address blob;
    }

    uint256 private constant CLASS_BYTES_MAX = 24_000;

    address private immutable FEED_CODE = address(new ReportFeed());

    StoredFeed[] internal _feeds;
    /// @dev For each feed, 1 + the number of the latest round that has a value. Eight entries share a storage slot.
    /// Adding 1 keeps the slot non-zero, so no report pays for a zero-to-non-zero write.
    uint32[FEEDS_MAX] internal _roundsAfterValue;
    /// @dev A feed's index plus one; 0 for an unknown name.
    mapping(string name => uint256) private _feedNumbers;
    ClassVersion[] private _classes;
    mapping(string name => bool) public isClass;

    function feeds() external view returns (Feed[] memory all) {
        all = new Feed[](_feeds.length);
        for (uint8 i = 0; i < all.length; ++i) {
            all[i] = feedAt(i);
        }
    }

    function feedAt(uint8 index) public view returns (Feed memory) {
        StoredFeed storage feed = _feeds[index];
        return Feed(feed.name, feed.decimals, feed.adapter, _roundsAfterValue[index] - 1);
    }

    function feedOf(string calldata name) external view returns (address) {
        uint256 number = _feedNumbers[name];
        if (number == 0) revert UnknownFeed(name);
        return _feeds[number - 1].adapter;
    }

    function classCount() external view returns (uint32) {
        return uint32(_classes.length);
    }

    function classAt(uint32 index) external view returns (string memory name, uint64 fromHour, bytes memory file) {
        ClassVersion storage entry = _classes[index];
        return (entry.name, entry.fromHour, CodeBlob.read(entry.blob, 0, entry.blob.code.length - 1));
    }

    function _addClass(ClassSpec memory spec, uint64 fromHour) internal {
        uint256 size = spec.file.length;
        if (size == 0 || size > CLASS_BYTES_MAX) revert WrongClassFileSize(size, CLASS_BYTES_MAX);
        emit ClassPublished(uint32(_classes.length), spec.name, keccak256(spec.file), fromHour);
        isClass[spec.name] = true;
        // CodeBlob needs room for its creation code before the content.
        _classes.push(ClassVersion(spec.name, fromHour, CodeBlob.writeAfter(bytes.concat(bytes32(0), spec.file), 32)));
        _addFeeds(spec.feeds);
    }

    function _addFeeds(FeedSpec[] memory specs) internal {
        for (uint256 i = 0; i < specs.length; ++i) {
            FeedSpec memory spec = specs[i];
            uint256 number = _feedNumbers[spec.name];
            if (number == 0) {
                _addFeed(spec);
            } else if (_feeds[number - 1].decimals != spec.decimals) {
                revert FeedDecimalsChanged(spec.name, spec.decimals, _feeds[number - 1].decimals);
            }
        }
    }

    function _addFeed(FeedSpec memory spec) private {
        uint256 index = _feeds.length;
        if (index == FEEDS_MAX) revert TooManyFeeds(index + 1, FEEDS_MAX);
        address adapter = Clones.cloneWithImmutableArgs(FEED_CODE, abi.encodePacked(uint8(index)));
        _feeds.push(StoredFeed(spec.name, spec.decimals, adapter));
        _roundsAfterValue[index] = 1;
        _feedNumbers[spec.name] = index + 1;
        emit FeedAdded(uint8(index), spec.name, adapter);
    }
}
